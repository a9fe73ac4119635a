import { strict as assert } from "node:assert";
import { DependencyResource } from "@pulumi/pulumi";
import { knownAddresses } from "../../../components/cluster/lateAddresses";
import { changedTaints, taintRecord } from "../../../components/cluster/plan/taintChanges";
import { previousCluster } from "../../../components/cluster/previousCluster";
import { hostSettings } from "../../../components/hostFiles/hostSettings";
import { patchFiles } from "../../../components/hostFiles/patches";
import { withRecordedPort } from "../../../components/migrations/3-records";
import { planCluster } from "../../../config/clusterPlan";
import { changeMistakes, settingsRecord } from "../../../config/settingChanges";
import { check } from "../../../config/validation/validate";
import { hostKey, smallCluster } from "../../support/configs/examples";
import { differences, effectsOf } from "../../support/engine/effects";

const taint = (key, value?) => ({ key, effect: "NoExecute" as const, ...(value && { value }) });
const withPool = (gpu, own = {}) =>
    smallCluster({
        pools: { gpu },
        workers: [
            { name: "w1", host: "192.0.2.21", hostKey, pool: "gpu", ...own },
            { name: "w2", host: "192.0.2.22", hostKey },
        ],
    });

describe("a pool", () => {
    it("has its settings between the cluster's and the worker's", () => {
        const plan = planCluster(
            withPool(
                {
                    labels: { a: "1", b: "1" },
                    taints: [taint("a"), taint("b")],
                    ssh: { user: "gpu", port: 2222 },
                    kubeletConfiguration: { failSwapOn: false, maxPods: "30" },
                },
                {
                    labels: { b: "2" },
                    taints: [taint("b", "2")],
                    ssh: { port: 22 },
                    kubeadm: { patches: { "kubeletconfiguration+merge.yaml": "maxPods: 9" } },
                },
            ),
        );
        const [w1] = plan.workers;
        assert.deepEqual(
            [w1.labels, w1.taints, w1.ssh],
            [{ a: "1", b: "2" }, [taint("a"), taint("b", "2")], { user: "gpu", port: 22 }],
        );
        assert.deepEqual(
            patchFiles(plan, w1, "worker").map(({ content }) => content),
            ["failSwapOn: false\nmaxPods: 30\n", "maxPods: 9"],
        );
        assert.match(hostSettings("w1", "worker", plan, w1).content, /SWAP_ALLOWED='yes'/);
    });

    it("changes only its own nodes", async () => {
        const { updates } = await effectsOf(withPool({}));
        for (const gpu of [
            { containerd: { oom_score: 1 } },
            { kubeletConfiguration: { maxPods: 9 } },
            { kubeletExtraArgs: [{ name: "v", value: "2" }] },
        ]) {
            assert.deepEqual(differences(updates, (await effectsOf(withPool(gpu))).updates).sort(), [
                "c-w1-host",
                "c-w1-node",
            ]);
        }
    });

    it("is refused if kubelet would not start with its settings and the cluster's", () => {
        assert.throws(
            () => planCluster(withPool({ kubeletConfiguration: { imageGCHighThresholdPercent: 50 } })),
            /pools.gpu.*imageGC/,
        );
    });

    it("makes its workers depend on the machine of its bastion", async () => {
        const machine = new DependencyResource("urn:pulumi:a::b::c:d:Server::bastion");
        const { known } = await knownAddresses(
            withPool({ ssh: { bastion: { host: machine.urn.apply(() => "192.0.2.2") } } }),
        );
        assert.deepEqual([known.machines.w1.includes(machine), known.machines.w2], [true, []]);
    });

    it("has its mistakes reported at their places", () => {
        const gpu = {
            taints: [taint("a"), taint("a")],
            kubeletConfiguration: { maxPod: 1, maxPods: "many" },
            kubeletExtraArgs: [{ name: "node-ip", value: "::" }],
        };
        const { mistakes } = check(withPool(gpu, { pool: "constructor" }), undefined) as { mistakes };
        assert.deepEqual(
            mistakes.map(({ path }) => path.replace("cluster.pools.gpu", "")),
            [
                "cluster.workers[0].pool",
                ".kubeletConfiguration.maxPod",
                ".taints[1]",
                ".kubeletExtraArgs[0].name",
                ".kubeletConfiguration.maxPods",
            ],
        );
    });
});

describe("a change of taints", () => {
    const config = (...taints) => withPool({ taints });
    const lastRun = (more) => ({ ...previousCluster({}, "c"), joined: new Set(["m1", "w1"]), ...more });
    const change = () =>
        taintRecord(
            config(taint("forgotten"), taint("new")),
            lastRun({ applied: { config: config(taint("forgotten"), taint("old")) } }),
        );

    it("sets and removes only those that differ from the last run", () => {
        assert.deepEqual(changedTaints(change(), "w1", [taint("old"), taint("foreign")]), [
            taint("foreign"),
            taint("new"),
        ]);
    });

    it("applies nothing if the state does not know the last configuration", () => {
        assert.deepEqual(taintRecord(config(taint("forgotten")), lastRun({})).changed, {});
    });

    it("stays due after an interruption, and can be taken back", () => {
        assert.deepEqual(
            taintRecord(config(taint("forgotten"), taint("new")), lastRun({ taints: change() })).changed,
            change().changed,
        );
        const back = taintRecord(config(taint("forgotten"), taint("old")), lastRun({ taints: change() }));
        assert.deepEqual(changedTaints(back, "w1", [taint("new")]), [taint("old")]);
    });

    it("leaves its record as it is in the next run", () => {
        const taints = { ...change(), applied: 1 };
        assert.deepEqual(taintRecord(config(taint("forgotten"), taint("new")), lastRun({ taints })), taints);
    });
});

describe("kubeadm.bindPort", () => {
    it("cannot be added to a cluster whose state is older than the setting", () => {
        const record = settingsRecord(planCluster(smallCluster()));
        delete record.immutable["kubeadm.bindPort"];
        assert.deepEqual(changeMistakes(withRecordedPort(record), planCluster(smallCluster())), []);
        assert.match(
            changeMistakes(withRecordedPort(record), planCluster(smallCluster({ kubeadm: { bindPort: 6444 } })))[0]
                .words,
            /has 6443/,
        );
    });
});
