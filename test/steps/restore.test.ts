import { strict as assert } from "node:assert";
import { assertConsistsOf, assertRefused, assertWiped } from "../support/steps/checks";
import { stacked } from "../support/steps/configs";
import { describeChange } from "../support/steps/describeChange";
import {
    externalCluster,
    oneMaster,
    onStacked,
    type Situation,
    situation,
    stackedCluster,
} from "../support/steps/situations";
import { commandStep, stepsOf } from "../support/steps/steps";

const snapshot = "2026-01-01T00-00-00Z";

/** The steps of cli/recover/restore.ts. m1 stays, and m2 is to join again. */
function restoreOn(member: string, others: string[], name = snapshot) {
    const step = (host: string, step: string) =>
        commandStep(host, step, (printed) => {
            const staged = (key: string) => new RegExp(`^${key}=(.*)$`, "m").exec(printed["stage-restore"])?.[1] ?? "";
            return {
                "restore.conf": { SNAPSHOT: name, GONE: "m2", UNFINISHED: staged("unfinished"), KEYS: staged("keys") },
            };
        });
    return [
        step(member, "stage-restore"),
        step("m1", "keep-settings"),
        ...others.map((host) => commandStep(host, "reset")),
        ...(member === "m1" ? [] : [step("m1", "stop-control-plane")]),
        step(member, "restore"),
        step("m1", "follow-restore"),
        ...[...new Set([member, "m1"])].map((host) => commandStep(host, "end-restore")),
    ];
}

async function takeSnapshot(cluster, member: string) {
    await cluster.run(commandStep(member, "snapshot"));
    cluster.shell(member, `cd /var/lib/kubeadm-ha/snapshots; mv *.db ${snapshot}.db; mv *.conf ${snapshot}.conf`);
}

/** m1 is cordoned after the snapshot, which shows whether etcd has the restored data. */
function withSnapshot(earlier: Situation, member: string) {
    return situation(earlier, async (cluster) => {
        await takeSnapshot(cluster, member);
        cluster.shell("m1", "kubectl --kubeconfig /etc/kubernetes/admin.conf cordon m1");
    });
}

const twoMasters = withSnapshot(
    situation(oneMaster, (cluster) => cluster.run(...onStacked("m2", "join"))),
    "m1",
);

for (const { topology, given, member, others } of [
    { topology: "stacked", given: twoMasters, member: "m1", others: ["m2"] },
    { topology: "external", given: withSnapshot(externalCluster, "e1"), member: "e1", others: ["m2", "e2", "e3"] },
]) {
    describeChange(`restore of a snapshot: ${topology} etcd`, {
        given,
        steps: restoreOn(member, others),
        // `stage-restore` saves the present data again. With external etcd, `follow-restore` restarts the control plane.
        changesAgain:
            member === "m1" ? /\/replaced|nodes-restored/ : /\/replaced|nodes-restored|^cluster\/(pods|services)\/m1/,
        // wipe.test.ts interrupts the reset of a master, and e3 is like e2.
        interrupts: ({ host }) => host !== "m2" && host !== "e3",
        always: member === "m1" ? [/\|mv "\$restored\/member"/] : [],
        startsOver: true,
        hasOutage: true,
        check(cluster) {
            assertConsistsOf(cluster, [member], ["m1"]);
            for (const host of others) {
                assertWiped(cluster, host);
            }
        },
        async takeBack(cluster, { name }) {
            // Until the other hosts are reset, the user only has to stop. Later, the user restores the replaced data.
            if (name !== "stage-restore" && name !== "keep-settings") {
                const replaced = cluster.shell(member, "basename /var/lib/kubeadm-ha/snapshots/replaced-*.db .db");
                await cluster.run(...restoreOn(member, others, replaced));
            }
            cluster.shell("m1", "curl --fail https://127.0.0.1:6443/readyz");
            assert.deepEqual(cluster.cordons, ["m1"]);
        },
    });
}

describeChange("test-restore", {
    given: twoMasters,
    steps: [commandStep("m1", "test-restore")],
    check(cluster) {
        assert.deepEqual([cluster.members, cluster.cordons, cluster.list("containers")], [["m1", "m2"], ["m1"], []]);
        assert.ok(!cluster.host("m1").has("var/lib/kubeadm-ha/snapshots/test-restore"));
    },
});

const recover = commandStep("m1", "recover", () => ({ "recover.conf": { GONE: "m2 m3" } }));

describeChange("recover: one of three masters is left", {
    given: situation(stackedCluster, (cluster) => cluster.switchOff("m2", "m3")),
    steps: [commandStep("m1", "survey"), recover],
    always: [/recover\|end_container\|/],
    startsOver: true,
    hasOutage: true,
    check: (cluster) => assertConsistsOf(cluster, ["m1"], ["m1", "w1"]),
});

describe("recover", () => {
    it("is refused while etcd has a quorum", async () => {
        await assertRefused(await stackedCluster(), [recover], /etcd still has a quorum/);
    });
});

describe("restore that was killed after it had moved etcd's data away", () => {
    it("does not start etcd without data in the next attempt", async () => {
        const cluster = await twoMasters();
        const [stage, keepSettings, reset, restore] = restoreOn("m1", ["m2"]);
        await cluster.run(stage, keepSettings, reset);
        await cluster.interrupt(restore, /\|mv "\$restored\/member"/);
        await cluster.run(stage);
        assert.ok(!cluster.host("m1").has("var/lib/etcd/.restored"));
        assert.deepEqual([cluster.nodes, cluster.cordons], [["m1", "m2"], []]);
    });
});

describe("a master whose Node kubelet has created again gets its role back", () => {
    const withoutNode = situation(oneMaster, async (cluster) => {
        await cluster.run(...onStacked("m2", "join"));
        cluster.shell("m1", "kubectl --kubeconfig /etc/kubernetes/admin.conf delete node m1");
    });

    it("in the restore of a snapshot without that Node", async () => {
        const cluster = await withoutNode();
        await takeSnapshot(cluster, "m1");
        await cluster.run(...restoreOn("m1", ["m2"]));
        assert.match(cluster.read("nodes/m1"), /^master /);
    });

    it("when its steps run again", async () => {
        const cluster = await withoutNode();
        cluster.shell("m1", "systemctl restart kubelet");
        await cluster.run(...onStacked("m1", "prepare", "maintain"));
        assert.match(cluster.read("nodes/m1"), /^master /);
    });

    it("but not if the settings skip that phase of kubeadm", async () => {
        const cluster = await withoutNode();
        const joinConfiguration = { skipPhases: ["control-plane-join/mark-control-plane"] };
        cluster.shell("m1", "systemctl restart kubelet");
        await cluster.run(...stepsOf({ ...stacked(), kubeadm: { joinConfiguration } })("m1", "prepare", "maintain"));
        assert.match(cluster.read("nodes/m1"), /^worker /);
    });

    it("but not by maintain in an adopted cluster, whose taints the settings do not know", async () => {
        const cluster = await withoutNode();
        cluster.shell("m1", "systemctl restart kubelet; echo ADOPTED=yes >>/etc/kubeadm-ha/host.conf");
        await cluster.run(...onStacked("m1", "maintain"));
        assert.match(cluster.read("nodes/m1"), /^worker /);
    });
});
