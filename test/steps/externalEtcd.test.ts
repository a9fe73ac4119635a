import { strict as assert } from "node:assert";
import { assertConsistsOf, assertRefused, assertWiped } from "../support/steps/checks";
import { external } from "../support/steps/configs";
import { describeChange } from "../support/steps/describeChange";
import {
    externalCluster,
    externalWithOneMaster,
    onExternal,
    oneMember,
    preparedMember,
    situation,
    threeMembers,
} from "../support/steps/situations";
import { stepsOf } from "../support/steps/steps";

const members = ["e1", "e2", "e3"];
const withLostMember = stepsOf(external({ hosts: { e3: { lost: true } } }));
const withResetMember = stepsOf(external({ hosts: { e3: { reset: true } } }));
const memberIsOff = situation(threeMembers, (cluster) => cluster.switchOff("e3"));

describeChange("found-etcd: the first member", {
    given: preparedMember,
    steps: onExternal("e1", "found-etcd"),
    hasOutage: true,
    check: (cluster) => assertConsistsOf(cluster, ["e1"], []),
    async takeBack(cluster) {
        await cluster.run(...onExternal("e1", "reset"));
        assertWiped(cluster, "e1");
    },
});

describeChange("join-etcd: a second member", {
    given: oneMember,
    steps: onExternal("e2", "join-etcd"),
    always: [/\|member_configuration\|/],
    check: (cluster) => assertConsistsOf(cluster, ["e1", "e2"], []),
    async takeBack(cluster) {
        await cluster.run(...onExternal("e2", "leave-etcd", "reset"));
        assertConsistsOf(cluster, ["e1"], []);
        assertWiped(cluster, "e2");
    },
});

describeChange("leave-etcd: the member that leads", {
    given: threeMembers,
    steps: onExternal("e1", "leave-etcd"),
    always: [/\|list_members\|etcdctl member list/],
    check(cluster) {
        assertConsistsOf(cluster, ["e2", "e3"], []);
        assert.ok(!cluster.host("e1").has("etc/kubernetes/manifests/etcd.yaml"));
    },
    async takeBack(cluster) {
        // etcd never accepts the data of a removed member again, so that one must leave first.
        const first = cluster.members.includes("e1") ? [] : ["leave-etcd"];
        await cluster.run(...onExternal("e1", ...first, "join-etcd"));
        assertConsistsOf(cluster, members, []);
    },
});

describeChange("forget-etcd: a lost member", {
    given: memberIsOff,
    steps: withLostMember("e1", "forget-etcd"),
    check: (cluster) => assertConsistsOf(cluster, ["e1", "e2"], []),
    async takeBack(cluster) {
        cluster.shell("e3", "systemctl start kubelet");
        await cluster.run(...withResetMember("e3", "prepare", "maintain-etcd", "join-etcd"));
        assertConsistsOf(cluster, members, []);
    },
});

describeChange("join: a master with external etcd", {
    given: externalWithOneMaster,
    steps: onExternal("m2", "join"),
    check: (cluster) => assertConsistsOf(cluster, members, ["m1", "m2"]),
    async takeBack(cluster) {
        await cluster.run(...onExternal("m2", "leave", "reset"));
        assertConsistsOf(cluster, members, ["m1"]);
        assertWiped(cluster, "m2");
    },
});

describeChange("leave: a master with external etcd", {
    given: externalCluster,
    steps: onExternal("m2", "leave"),
    check: (cluster) => assertConsistsOf(cluster, members, ["m1"]),
    async takeBack(cluster) {
        const first = cluster.nodes.includes("m2") ? [] : ["leave", "reset", "prepare"];
        await cluster.run(...onExternal("m2", ...first, "join"));
        assertConsistsOf(cluster, members, ["m1", "m2"]);
    },
});

describe("removal of a member of external etcd", () => {
    it("is refused if the others would have no quorum", async () => {
        await assertRefused(await memberIsOff(), onExternal("e2", "leave-etcd"), /etcd would lose its quorum/);
    });

    it("is refused if it is declared lost, but runs", async () => {
        await assertRefused(await threeMembers(), withLostMember("e1", "forget-etcd"), /its etcd member answers/);
    });
});

describe("join-etcd: the first member", function () {
    this.timeout(300_000);

    it("does not tell a first creation that it has joined before", async () => {
        const cluster = await oneMember();
        assert.match(await cluster.run(...onExternal("e1", "join-etcd")), /^e1: is a member of etcd$/m);
    });
});

describe("maintain-etcd: a member without a snapshot", function () {
    this.timeout(300_000);

    it("has the run end with one if it gets other CAs, and only then", async () => {
        const cluster = await oneMember();
        const isDue = () => cluster.host("e1").has("var/lib/kubeadm-ha/snapshots/due");
        await cluster.run(...onExternal("e1", "maintain-etcd"));
        assert.ok(!isDue());
        cluster.shell("e1", "echo >>/etc/kubernetes/pki/etcd/ca.crt");
        await cluster.run(...onExternal("e1", "maintain-etcd"));
        assert.ok(isDue());
    });
});
