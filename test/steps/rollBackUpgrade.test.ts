import { strict as assert } from "node:assert";
import { deliver, listFile } from "../../components/hostFiles/delivery";
import { assertConsistsOf, assertRefused, assertRuns } from "../support/steps/checks";
import type { Cluster } from "../support/steps/cluster";
import { stacked, versions } from "../support/steps/configs";
import { describeChange } from "../support/steps/describeChange";
import { afterSteps, onStacked, stackedCluster } from "../support/steps/situations";
import { commandStep, stepsOf } from "../support/steps/steps";

const masters = ["m1", "m2", "m3"];
const nodes = [...masters, "w1"];
const forward = stepsOf(stacked({ version: versions.new }));
const back = stepsOf({ ...stacked(), upgrade: { rollBackFrom: versions.new } });
const begin = [commandStep("m1", "begin-rollback")];

const upgraded = afterSteps(
    stackedCluster,
    ...masters.map((master) => forward(master, "prepare", "stage")),
    ...masters.map((master) => forward(master, "maintain")),
    forward("w1", "prepare", "maintain"),
);
const staged = afterSteps(
    upgraded,
    ...masters.map((master) => back(master, "prepare", "stage")),
    back("w1", "prepare"),
);
const begun = afterSteps(staged, begin);
const withWorkerBack = afterSteps(begun, back("w1", "maintain"));
const withMasterBack = afterSteps(withWorkerBack, back("m1", "maintain"));

const etcdOf = (cluster: Cluster, master: string) => /etcd:([\d.]+)/.exec(cluster.read(`pods/${master}.etcd`))?.[1];

/** Writes a file of test/support/steps/standIns/cluster.sh. */
function simulate(cluster: Cluster, file: string, content = ""): void {
    cluster.shell("m1", `cd $SANDBOX/cluster && mkdir -p "$(dirname ${file})" && echo '${content}' >${file}`);
}

/** Pulumi runs `maintain` on a master that it has not reached only if `stage` asks for that. */
async function goForward(cluster: Cluster, isReached = true, wasComplete = false): Promise<void> {
    const lastResort = () => cluster.shell("m1", `cat /var/lib/kubeadm-ha/snapshots/before-${versions.new}*.conf`);
    const before = lastResort();
    const report = await cluster.run(...forward("m1", "prepare", "stage"));
    if (isReached || /^reversed=/m.test(report)) {
        await cluster.run(...forward("m1", "maintain"));
    }
    assertConsistsOf(cluster, masters, nodes);
    assertRuns(cluster, "m1", versions.new);
    assert.equal(cluster.read("version"), versions.new);
    assert.ok(lastResort().includes(before), "the snapshot from before the upgrade was replaced");
    if (!wasComplete) {
        assert.equal(lastResort(), before, "data of the newer version counts as from before the upgrade");
    }
    assert.equal(etcdOf(cluster, "m1"), "3.7.0");
    assert.ok(!cluster.list(".").includes("downgrade"));
    assert.equal(
        cluster.shell("m1", "cd /var/lib/kubeadm-ha && echo upgrade* && cat last-upgrade"),
        `upgrade*\n${versions.old} ${versions.new}`,
    );
}

describeChange("begin-rollback", {
    given: staged,
    steps: begin,
    always: [/rollback_marker/],
    changesAgain: /snapshots/,
    check(cluster) {
        assertRuns(cluster, "m1", versions.new);
        assert.equal(cluster.read("version"), versions.old);
        assert.ok(cluster.host("m1").has(`var/lib/kubeadm-ha/snapshots/before-rollback-${versions.old}.db`));
    },
    takeBack: (cluster) => goForward(cluster, false),
});

describeChange("maintain: rollback of a worker", {
    given: begun,
    steps: back("w1", "maintain"),
    // At the first, the node is cordoned, and its drain begins.
    always: [/\|outside_record\|/, /\|write_units\|/],
    check(cluster) {
        assertConsistsOf(cluster, masters, nodes);
        assertRuns(cluster, "w1", versions.old);
    },
    async takeBack(cluster) {
        await cluster.run(...forward("w1", "prepare", "maintain"));
        assertConsistsOf(cluster, masters, nodes);
        assertRuns(cluster, "w1", versions.new);
    },
});

describeChange("maintain: rollback of the first master", {
    given: withWorkerBack,
    steps: back("m1", "maintain"),
    always: [/systemctl stop kubelet/, /put_in_place\|find "\$2/],
    check(cluster) {
        assertConsistsOf(cluster, masters, nodes);
        assertRuns(cluster, "m1", versions.old);
        assert.equal(etcdOf(cluster, "m1"), "3.6.11");
        assert.ok(!cluster.list(".").includes("downgrade"));
    },
    takeBack: (cluster) => goForward(cluster),
});

describe("rollback of a finished upgrade", function () {
    this.timeout(300_000);

    async function assertStops(cluster: Cluster, message: RegExp): Promise<void> {
        const { status, stderr } = await cluster.attempt(back("m1", "maintain")[0]);
        assert.equal(status, 1, stderr);
        assert.match(stderr, message);
        assertConsistsOf(cluster, masters, nodes);
        assertRuns(cluster, "m1", versions.new);
    }

    it("is refused by each node without the setting", async () => {
        const cluster = await upgraded();
        for (const node of ["m1", "w1"]) {
            await assertRefused(cluster, onStacked(node, "prepare"), /only a master can go back/);
        }
    });

    it("changes no master without a rehearsal", async () => assertStops(await staged(), /has not been rehearsed/));

    it("changes no master before the workers", async () =>
        assertStops(await begun(), /newer one than 1\.36\.3: w1 \(v1\.37\.2\)/));

    it("refuses an argument that the older version does not know, before any node changes", async () => {
        const cluster = await upgraded();
        cluster.shell("m1", "echo '    - --only-new' >>/etc/kubernetes/manifests/kube-scheduler.yaml");
        await cluster.run(...back("m1", "prepare"));
        const { stderr } = await cluster.attempt(back("m1", "stage")[0]);
        assert.match(stderr, /1\.36\.3 does not accept the present settings of kube-scheduler: .*--only-new/);
    });

    it("lets another master end etcd's downgrade when the rollback is reverted", async () => {
        const cluster = await upgraded();
        cluster.shell("m2", "touch $SANDBOX/cluster/downgrade");
        const [maintain] = forward("m2", "maintain");
        const { args, stdin } = await maintain.input({});
        const withCount = stdin.replace("#last\n", deliver([listFile("reverted-rollbacks", ["1"])]));
        await cluster.run({ ...maintain, input: async () => ({ args, stdin: withCount }) });
        assert.ok(!cluster.list(".").includes("downgrade"));
    });

    it("keeps the snapshot from before the upgrade when it is reverted", async () => goForward(await withMasterBack()));

    it("does not take its own manifests for edits by hand when it is interrupted and reverted", async () => {
        const cluster = await withWorkerBack();
        await cluster.interrupt(back("m1", "maintain")[0], /replace_kubelet\|run systemctl start kubelet/);
        for (const step of forward("m1", "prepare", "stage", "maintain")) {
            assert.doesNotMatch(await cluster.run(step), /edit by hand/);
        }
    });

    it("changes no master before kube-proxy", async () => {
        const cluster = await withWorkerBack();
        simulate(cluster, "kube-proxy.daemonsets", `kube-proxy:v${versions.new} `);
        await assertStops(cluster, /kube-proxy must not be newer/);
    });

    it("takes the other masters back, reports that for the user's commands, and allows the next upgrade", async () => {
        const cluster = await withMasterBack();
        for (const master of ["m2", "m3"]) {
            assert.match(await cluster.run(...back(master, "maintain")), /^from=1\.37\.2$/m);
            assertRuns(cluster, master, versions.old);
            assert.equal(etcdOf(cluster, master), "3.6.11");
        }
        const before = cluster.save();
        await cluster.run(...begin);
        assert.deepEqual(cluster.changes(before), []);
        await goForward(cluster, true, true);
    });
});

describe("rollback of a cluster that the newer version has broken", function () {
    this.timeout(300_000);

    it("takes all masters back while their kubelets crash", async () => {
        const cluster = await upgraded();
        for (const master of masters) {
            simulate(cluster, `crashing/${master}`, versions.new);
        }
        simulate(cluster, "kube-proxy.pods", `kube-proxy:v${versions.new} 2027-01-08T12:00:00Z`);
        await cluster.run(...masters.flatMap((master) => back(master, "prepare", "stage")), ...begin);
        const said = await cluster.run(
            ...back("w1", "prepare", "maintain"),
            ...masters.flatMap((master) => back(master, "maintain")),
        );
        assert.doesNotMatch(said, /warning/);
        assertConsistsOf(cluster, masters, nodes);
        assertRuns(cluster, "m3", versions.old);
        assert.ok(!cluster.hadOutage);
    });

    for (const [component, refusal] of Object.entries({
        "kube-apiserver": /the master m2 is not Ready/,
        etcd: /the etcd member of m2 does not answer/,
    })) {
        it(`restarts no master while another one has lost its ${component}, too`, async () => {
            const cluster = await withWorkerBack();
            simulate(cluster, "crashing/m2", versions.new);
            cluster.shell("m1", `rm $SANDBOX/cluster/pods/m2.${component}`);
            assert.match((await cluster.attempt(back("m1", "maintain")[0])).stderr, refusal);
            assertRuns(cluster, "m1", versions.new);
        });
    }

    it("passes Nodes that stay without a network, and a kube-proxy whose rollout has stalled", async () => {
        const cluster = await begun();
        simulate(cluster, "kube-proxy.pods", `kube-proxy:v${versions.new} `);
        for (const node of ["w1", "m1"]) {
            simulate(cluster, `no-network/${node}`);
            assert.match(await cluster.run(...back(node, "maintain")), /warning: its Node is still not Ready/);
            assertRuns(cluster, node, versions.old);
        }
    });

    it("keeps the pods that a PodDisruptionBudget does not let go", async () => {
        const cluster = await begun();
        simulate(cluster, "budget");
        assert.match(await cluster.run(...back("w1", "maintain")), /goes on with the pods that remain .*shop\/web/);
        assertConsistsOf(cluster, masters, nodes);
        assertRuns(cluster, "w1", versions.old);
    });

    it("does not drain a node whose pods would not run elsewhere", async () => {
        const cluster = await begun();
        simulate(cluster, "workloads/w1", JSON.stringify({ keepsPods: true }));
        assert.doesNotMatch(await cluster.run(...back("w1", "maintain")), /drains the node/);
        assertRuns(cluster, "w1", versions.old);
    });
});
