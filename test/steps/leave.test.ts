import { strict as assert } from "node:assert";
import { assertConsistsOf, assertRefused } from "../support/steps/checks";
import { stacked } from "../support/steps/configs";
import { describeChange } from "../support/steps/describeChange";
import { externalCluster, onExternal, onStacked, situation, stackedCluster } from "../support/steps/situations";
import { stepsOf } from "../support/steps/steps";

const masters = ["m1", "m2", "m3"];
const nodes = [...masters, "w1"];
const withLostMaster = stepsOf(stacked({ hosts: { m3: { lost: true } } }));
const withReset = stepsOf(stacked({ hosts: { m1: { reset: true }, m3: { reset: true }, w1: { reset: true } } }));
const withDrainedWorker = stepsOf(stacked({ hosts: { w1: { drained: true } } }));
const masterIsOff = situation(stackedCluster, (cluster) => cluster.switchOff("m3"));

describeChange("leave: the master that leads etcd", {
    given: stackedCluster,
    steps: onStacked("m1", "leave"),
    always: [/\|stop_containers_of\|/],
    check: (cluster) => assertConsistsOf(cluster, ["m2", "m3"], ["m2", "m3", "w1"]),
    async takeBack(cluster) {
        const hasLeft = !cluster.members.includes("m1");
        await cluster.run(...(hasLeft ? withReset("m1", "prepare", "join") : onStacked("m1", "join")));
        assertConsistsOf(cluster, masters, nodes);
    },
});

describeChange("leave: a worker", {
    given: stackedCluster,
    steps: onStacked("w1", "leave"),
    check: (cluster) => assertConsistsOf(cluster, masters, masters),
    async takeBack(cluster) {
        const hasLeft = !cluster.list("enabled").includes("w1.kubelet");
        await cluster.run(...(hasLeft ? withReset("w1", "prepare", "join") : onStacked("w1", "join")));
        assertConsistsOf(cluster, masters, nodes);
    },
});

describeChange("drain: a worker", {
    given: stackedCluster,
    steps: withDrainedWorker("w1", "drain"),
    check: (cluster) => assert.deepEqual(cluster.cordons, ["w1"]),
    async takeBack(cluster) {
        await cluster.run(...withDrainedWorker("w1", "uncordon"));
        assertConsistsOf(cluster, masters, nodes);
    },
});

describeChange("forget: a lost master", {
    given: masterIsOff,
    steps: withLostMaster("m1", "forget"),
    always: [/./], // its first change removes the member, and leaves the Node
    check: (cluster) => assertConsistsOf(cluster, ["m1", "m2"], ["m1", "m2", "w1"]),
    async takeBack(cluster) {
        cluster.shell("m3", "systemctl start kubelet");
        await cluster.run(...withReset("m3", "prepare", "join"));
        assertConsistsOf(cluster, masters, nodes);
    },
});

describe("removal of a master", () => {
    it("is refused if the others would have no quorum", async () => {
        await assertRefused(await masterIsOff(), onStacked("m2", "leave"), /etcd would lose its quorum/);
    });

    it("is refused if it is declared lost, but runs", async () => {
        await assertRefused(await stackedCluster(), withLostMaster("m1", "forget"), /its node is Ready/);
    });
});

describe("worker whose removal was killed and taken back", () => {
    it("stays cordoned if the configuration drains it", async () => {
        const cluster = await stackedCluster();
        await cluster.interrupt(onStacked("w1", "leave")[0], /delete node/);
        await cluster.run(...withDrainedWorker("w1", "drain", "join"));
        assert.deepEqual(cluster.cordons, ["w1"]);
    });
});

describe("master whose removal was killed", function () {
    this.timeout(300_000);
    const hasLeftEtcd = situation(stackedCluster, (cluster) =>
        cluster.interrupt(onStacked("m3", "leave")[0], /delete node/),
    );
    const isStillMember = situation(stackedCluster, (cluster) =>
        cluster.interrupt(onStacked("m3", "leave")[0], /\|stop_containers_of\|/),
    );

    it("is refused with the cause if it has left etcd", async () => {
        await assertRefused(await hasLeftEtcd(), onStacked("m3", "join"), /no etcd member.*'reset: true'/s);
    });

    it("joins again with 'reset: true' if it has left etcd, and takes pods", async () => {
        const cluster = await hasLeftEtcd();
        await cluster.run(...withReset("m3", "prepare", "join"));
        assertConsistsOf(cluster, masters, nodes);
    });

    it("is not wiped while it has a member", async () => {
        const cluster = await isStillMember();
        await cluster.run(...withReset("m3", "prepare"));
        assert.ok(cluster.host("m3").has("var/lib/etcd/member"));
    });

    it("is not wiped if the other members cannot be asked", async () => {
        const cluster = await hasLeftEtcd();
        cluster.shell("m1", "systemctl stop kubelet");
        cluster.shell("m2", "systemctl stop kubelet");
        await cluster.run(...withReset("m3", "prepare"));
        assert.ok(cluster.host("m3").has("var/lib/etcd/member"));
    });

    it("takes pods again if the repetition fails", async () => {
        const cluster = await isStillMember();
        cluster.switchOff("m2");
        assert.match((await cluster.attempt(onStacked("m3", "leave")[0])).stderr, /etcd would lose its quorum/);
        assert.deepEqual(cluster.cordons, []);
    });

    it("stays cordoned after a failed repetition if the user has cordoned it", async () => {
        const cluster = await stackedCluster();
        cluster.shell("m1", "kubectl --kubeconfig /etc/kubernetes/admin.conf cordon m3");
        await cluster.interrupt(onStacked("m3", "leave")[0], /\|end_api_server\|/);
        cluster.switchOff("m2");
        await assertRefused(cluster, onStacked("m3", "leave"), /etcd would lose its quorum/);
    });

    it("can stay until its Node is deleted, if etcd is external", async () => {
        const cluster = await externalCluster();
        await cluster.interrupt(onExternal("m2", "leave")[0], /delete node/);
        await cluster.run(...onExternal("m2", "join"));
        assertConsistsOf(cluster, ["e1", "e2", "e3"], ["m1", "m2"]);
    });
});
