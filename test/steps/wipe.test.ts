import { strict as assert } from "node:assert";
import { assertConsistsOf, assertRefused, assertWiped } from "../support/steps/checks";
import { external, stacked } from "../support/steps/configs";
import { describeChange } from "../support/steps/describeChange";
import {
    afterSteps,
    oneMaster,
    oneMember,
    onStacked,
    situation,
    stackedCluster,
    threeMembers,
} from "../support/steps/situations";
import { stepsOf } from "../support/steps/steps";

const masters = ["m1", "m2", "m3"];
const reset = { reset: true };
const withReset = stepsOf(stacked({ hosts: { w1: reset } }));
const onOther = stepsOf(external({ hosts: { w1: reset, e1: reset } }), "other");

const foreignFiles = ["/etc/kubernetes/manifests/other.yaml", "/etc/cni/net.d/other.conflist"];
const withForeignFiles = situation(oneMaster, (cluster) => {
    for (const file of foreignFiles) {
        cluster.shell("m2", `install -D /etc/machine-id ${file}`);
    }
});

describeChange("reset: a master that has left, with files of other programs", {
    given: afterSteps(withForeignFiles, onStacked("m2", "join", "leave")),
    steps: onStacked("m2", "reset"),
    check(cluster) {
        assertWiped(cluster, "m2");
        assertConsistsOf(cluster, ["m1"], ["m1"]);
        assert.deepEqual(
            foreignFiles.filter((file) => !cluster.host("m2").has(file)),
            [],
        );
    },
    async takeBack(cluster) {
        await cluster.run(...onStacked("m2", "reset", "prepare", "join"));
        assertConsistsOf(cluster, ["m1", "m2"], ["m1", "m2"]);
        assert.deepEqual(
            foreignFiles.filter((file) => !cluster.host("m2").has(file)),
            [],
        );
    },
});

describeChange("prepare with 'reset: true': a stopped worker of another cluster, with data of another etcd", {
    given: situation(stackedCluster, (cluster) => {
        cluster.switchOff("w1");
        cluster.shell("w1", "install -D /etc/machine-id /var/lib/etcd/other");
    }),
    steps: onOther("w1", "prepare"),
    check(cluster) {
        const host = cluster.host("w1");
        assert.match(host.read("var/lib/kubeadm-ha/cluster-id/node"), /^other/);
        assert.ok(!host.has("etc/kubernetes/kubelet.conf") && !host.has("var/lib/kubeadm-ha/joined"));
        assert.ok(host.has("var/lib/etcd/other"));
    },
    async takeBack(cluster) {
        // The host goes back to its first cluster, which has removed it as lost.
        cluster.shell("m1", "kubectl --kubeconfig /etc/kubernetes/admin.conf delete node w1");
        await cluster.run(...withReset("w1", "prepare", "join"));
        assertConsistsOf(cluster, masters, [...masters, "w1"]);
        assert.ok(cluster.host("w1").has("var/lib/etcd/other"));
    },
});

describe("a lost host that is back, and whose wipe was killed", function () {
    this.timeout(300_000);
    const memberIsBack = situation(threeMembers, async (cluster) => {
        cluster.switchOff("e3");
        await cluster.run(...stepsOf(external({ hosts: { e3: { lost: true } } }))("e1", "forget-etcd"));
        cluster.shell("e3", "systemctl start kubelet");
    });
    const steps = stepsOf(external({ hosts: { e3: reset } }))("e3", "prepare", "maintain-etcd", "join-etcd");

    for (const [evidence, point] of [
        ["log", /reset: removal of the files/],
        ["static pod", /\|remove_markers\|/],
    ] as const) {
        it(`is wiped and joins, although etcd's ${evidence} is gone`, async () => {
            const cluster = await memberIsBack();
            await cluster.interrupt(steps[0], point);
            await cluster.run(...steps);
            assertConsistsOf(cluster, ["e1", "e2", "e3"], []);
        });
    }
});

describe("check-join", () => {
    it("names the join that must run again after a wipe, and passes after that", async () => {
        const cluster = await stackedCluster();
        await cluster.run(...withReset("w1", "check-join"));
        cluster.switchOff("w1");
        cluster.shell("m1", "kubectl --kubeconfig /etc/kubernetes/admin.conf delete node w1");
        assert.match((await cluster.attempt(withReset("w1", "prepare")[0])).stdout, /^prepared=\d+$/m);
        await assertRefused(cluster, withReset("w1", "check-join"), /pulumi up --replace '\*\*::ours-w1-join'/);
        await cluster.run(...withReset("w1", "join", "check-join"));
    });

    it("passes on a member of an external etcd", async () => {
        const cluster = await threeMembers();
        const { status, stderr } = await cluster.attempt(
            stepsOf(external({ hosts: { e2: reset } }))("e2", "check-join")[0],
        );
        assert.equal(status, 0, stderr);
    });
});

describe("a host is not wiped", () => {
    it("without 'reset: true'", async () => {
        const cluster = await oneMaster();
        await assertRefused(cluster, onOther("m1", "prepare"), /belongs to another cluster/);
    });

    it("if it is a running node of another cluster", async () => {
        await assertRefused(await stackedCluster(), onOther("w1", "prepare"), /of another cluster .* its kubelet runs/);
    });

    it("if the configuration has other CAs than its node", async () => {
        const cluster = await oneMaster();
        cluster.shell("m1", "sed -i 's/^[^ ]*/other/' /var/lib/kubeadm-ha/joined");
        await assertRefused(
            cluster,
            onStacked("m1", "prepare"),
            /a node of a different cluster \(the CAs do not match\)/,
        );
    });

    it("if it is a running member of another cluster's external etcd", async () => {
        await assertRefused(await oneMember(), onOther("e1", "prepare"), /of another cluster .* its kubelet runs/);
    });

    it("if another cluster removes it from its configuration", async () => {
        const cluster = await oneMaster();
        const before = cluster.save();
        await cluster.run(...onOther("m1", "leave", "reset"));
        assert.deepEqual(cluster.changes(before), []);
    });

    it("if another cluster removes it from its external etcd", async () => {
        const cluster = await threeMembers();
        const before = cluster.save();
        await cluster.run(...onOther("e1", "leave-etcd", "reset"));
        assert.deepEqual(cluster.changes(before), []);
    });

    it("if it is removed after its adoption has failed", async () => {
        const cluster = await oneMaster();
        // Without these markers, it is a master that somebody has created with kubeadm.
        cluster.shell("m1", "rm /var/lib/kubeadm-ha/{joined,etcd-data,foreign-files}");
        const before = cluster.save();
        const adopting = stepsOf({ ...stacked({ hosts: { m1: { adopt: true } } }), network: { cni: "none" } });
        await cluster.run(...adopting("m1", "leave", "reset"));
        assert.deepEqual(
            cluster.changes(before).filter((path) => !path.includes("kubeadm-ha")),
            [],
        );
    });

    it("if it is a running worker whose Node somebody has deleted", async () => {
        const cluster = await stackedCluster();
        cluster.shell("m1", "kubectl --kubeconfig /etc/kubernetes/admin.conf delete node w1");
        await cluster.run(...withReset("w1", "prepare"));
        assertConsistsOf(cluster, masters, [...masters, "w1"]);
    });
});

describe("prepare with 'reset: true' on a host that kubeadm-ha has never used", function () {
    this.timeout(120_000);

    it("wipes the master of another cluster, and retains its data", async () => {
        const cluster = await oneMaster();
        cluster.switchOff("m1");
        cluster.shell("m1", "rm -r /var/lib/kubeadm-ha/");
        await cluster.run(...stepsOf(stacked({ hosts: { m1: reset } }))("m1", "prepare"));
        assert.ok(!cluster.host("m1").has("etc/kubernetes/kubelet.conf"));
        assert.match(cluster.shell("m1", "tar -tPf /var/lib/kubeadm-ha/retained/*/files.tar"), /member\/snap\/db/);
    });
});
