import { strict as assert } from "node:assert";
import { mock } from "node:test";
import timers from "node:timers/promises";
import * as fc from "fast-check";
import { inBatches } from "../../../components/nodes/rollout";
import { RolloutWaits } from "../../../components/workloads/rolloutWaits";
import { WorkloadWatch } from "../../../components/workloads/workloadWatch";
import { DrainedCluster } from "../../support/drainedCluster";

describe("a rollout", () => {
    let cluster: DrainedCluster;
    /** The nodes whose steps have ended, also in earlier runs. */
    let done: string[];
    /** For each step, the nodes whose steps were running when it began, with its own. */
    let together: string[];
    /** The nodes that were not drained in their turn. */
    let kept: string[];

    beforeEach(() => {
        let now = 0;
        mock.method(Date, "now", () => now);
        mock.method(timers, "setTimeout", async () => {
            await timers.setImmediate();
            now += 5000;
            cluster.settle();
        });
        for (const level of ["log", "info", "warn"] as const) {
            mock.method(console, level, () => {});
        }
    });
    afterEach(() => mock.restoreAll());

    function start(placement: Record<string, string>): void {
        [cluster, done, together, kept] = [new DrainedCluster(placement), [], [], []];
    }

    /** One run over the workers. @param ticksOf how long a node's step takes before its drain, and after it */
    async function up(
        size: number,
        {
            kind = "upgrade",
            failing = "",
            needNoApi = [],
            ticksOf = (_) => 20,
            only = /^w/,
            isWayBack = false,
            mends = true,
        } = {},
    ) {
        const names = cluster.nodes.map(({ name }) => name).filter((name) => only.test(name));
        const running = new Set<string>();
        const work = {
            mayConnect: true,
            start: (promise) => promise.catch(() => {}) && promise,
            mayFollow: async (steps) => (await Promise.all(steps.map(({ ended }) => ended))).every(Boolean),
        };
        const step = async (name, dependsOn) => {
            const mayRun = await dependsOn.then(work.mayFollow, () => false);
            if (!mayRun || done.includes(name)) {
                return mayRun;
            }
            together.push([...running.add(name)].join());
            await ticks(ticksOf(name));
            const { record } = cluster.nodes.find((node) => node.name === name);
            const uncordon = record?.includes('"keepsPods":true') ? () => kept.push(name) : cluster.drain(name);
            cluster.crashing = cluster.crashing.filter((node) => !(isWayBack && mends && node === name));
            await ticks(ticksOf(name));
            running.delete(name);
            await (kind === "drain" || name === failing || uncordon());
            return name !== failing && done.push(name);
        };
        const nodes = names.filter((name) => !done.includes(name));
        const due = Promise.resolve({ [kind]: { name: kind, nodes, isActive: true, needNoApi, isWayBack } });
        const idle = { beforeDrain() {}, add() {}, remove() {}, has() {} };
        const watch = new WorkloadWatch(cluster, { onWorkloadTimeout: "warn" });
        const waits = new RolloutWaits(work, watch, idle, idle, due);
        const hosts = names.map((name) => ({ config: { name } }));
        const steps = inBatches(hosts, size, ({ config: { name } }, earlier) =>
            waits.around(kind, name, earlier, (dependsOn) => ({ ended: step(name, dependsOn) })),
        );
        await work.mayFollow(steps.all);
        await waits.finished();
        await (isWayBack && waits.wayBack.finish("1.36.3"));
    }

    async function ticks(count: number): Promise<void> {
        for (let tick = 0; tick < count; tick++) {
            await timers.setImmediate();
        }
    }

    const cordoned = () => cluster.nodes.filter(({ unschedulable }) => unschedulable).map(({ name }) => name);

    it("takes nodes out together only if they share no workload", async () => {
        start({ w1: "a", w2: "a", w3: "b", w4: "b", w5: "", w6: "" });
        await up(4, { only: /w[1-4]/ });
        assert.deepEqual(together.slice(0, 2), ["w1", "w1,w3"]);
        assert.doesNotMatch(together.join(" "), /w1\S*w2|w3\S*w4/);
        assert.deepEqual([done.length, [...cluster.outages]], [4, []]);
    });

    it("stops at a workload that does not return, also in the next run, and goes on after its repair", async () => {
        start({ w1: "a", w2: "a", w3: "a", w4: "" });
        cluster.crashing = ["w4"];
        for (const _ of [1, 2]) {
            await assert.rejects(up(3), /from w1, .* in vain for Deployment shop\/a \(2 of 3 ready/);
            assert.deepEqual(done, ["w1"]);
        }
        cluster.crashing = [];
        await up(3);
        assert.equal(done.length, 4);
    });

    it("keeps the last ready replica of a workload that was broken before, until it is scaled to one", async () => {
        start({ w1: "a", w2: "a" });
        cluster.crashing = ["w2"];
        cluster.pods[1].ready = "";
        await assert.rejects(up(1), /w1 is not drained, because it has the last ready replica.*shop\/a \(1 of 2 ready/);
        assert.deepEqual([done, cordoned()], [[], []]);
        [cluster.replicas.a, cluster.crashing] = [1, []];
        await up(1);
    });

    it("passes a workload that has no ready replica", async () => {
        start({ w1: "a", w2: "a" });
        cluster.crashing = ["w1", "w2"];
        cluster.pods = cluster.pods.map((pod) => ({ ...pod, ready: "" }));
        await up(2);
    });

    it("stops, and uncordons the node, if the replicas have no other one", async () => {
        start({ m1: "", w1: "aa" });
        await assert.rejects(up(1), /w1 is not drained.*Unschedulable.*scale it to one replica/);
        assert.deepEqual([cordoned(), [...cluster.outages]], [[], []]);
    });

    it("stops if the eviction of the first replica is refused", async () => {
        start({ w1: "aa", w2: "" });
        cluster.kubectl = () => Promise.reject(new Error("disruption budget"));
        await assert.rejects(up(1), /w1 is not drained.*eviction fails \(disruption budget\)/);
    });

    it("drains the only node of a cluster", async () => {
        start({ w1: "aa" });
        await up(1);
    });

    it("drains no node that shares a workload with one whose step has failed", async () => {
        start({ w1: "a", w2: "a", w3: "b" });
        await assert.rejects(up(3, { failing: "w1" }), /The step of w1 has failed/);
        assert.deepEqual(together, ["w1", "w1,w3"]);
    });

    it("keeps a replica if all its nodes get 'drained: true'", async () => {
        start({ w1: "a", w2: "a" });
        await assert.rejects(up(2, { kind: "drain" }), /w2 is not drained/);
        assert.deepEqual([cordoned(), [...cluster.outages]], [["w1"], []]);
    });

    it("drains nothing while no API server answers, except for a host that may bring it back", async () => {
        start({ w1: "", w2: "" });
        cluster.list = () => Promise.reject(new Error("down"));
        await assert.rejects(up(1, { needNoApi: ["w1"] }), /Nodes cannot be listed/);
        assert.deepEqual(done, ["w1"]);
    });

    describe("to an older version", () => {
        const isWayBack = true;
        const result = () => ({ done, kept, outages: [...cluster.outages], cordoned: cordoned() });
        const asWanted = (kept: string[]) => ({ done: ["w1", "w2", "w3"], kept, outages: [], cordoned: [] });

        it("drains each node of a cluster that works", async () => {
            start({ w1: "aa", w2: "b", w3: "b" });
            await up(1, { isWayBack });
            assert.deepEqual(result(), asWanted([]));
        });

        it("drains no node while the pods of an earlier one do not start", async () => {
            start({ w1: "a", w2: "ab", w3: "acd" });
            cluster.crashing = ["w1", "w2"];
            await up(1, { isWayBack });
            assert.deepEqual([done.length, kept], [3, ["w2"]]);
            assert.ok(!cluster.outages.has("a") && !cluster.outages.has("b"));
        });

        it("drains no node while CoreDNS shows that new pods do not start", async () => {
            start({ w1: "a", w2: "b", w3: "c" });
            [cluster.crashing, cluster.hasNewDnsPods] = [["w1", "w2", "w3"], true];
            await up(1, { isWayBack });
            assert.deepEqual(result(), asWanted(["w1", "w2", "w3"]));
        });

        it("drains no node while no scheduler runs", async () => {
            start({ w1: "a", w2: "b", w3: "c" });
            [cluster.crashing, cluster.hasNewDnsPods] = [[""], true];
            await assert.rejects(up(1, { isWayBack }), /coredns-1 on no node/);
            assert.deepEqual(result(), asWanted(["w1", "w2", "w3"]));
        });

        it("keeps the last ready replica running, if no other node takes it", async () => {
            start({ w1: "a", w2: "a", w3: "" });
            [cluster.crashing, cluster.pods[1].ready] = [["w2"], ""];
            await up(1, { isWayBack });
            assert.deepEqual(result(), asWanted(["w1"]));
        });

        it("fails after the last node if that has not helped, also in the next run", async () => {
            start({ w1: "a", w2: "a", w3: "" });
            cluster.crashing = ["w1", "w2", "w3"];
            const message = /All nodes are back on Kubernetes 1\.36\.3, but .* Deployment shop\/a \(1 of 2 ready/;
            for (const _ of [1, 2]) {
                await assert.rejects(up(1, { isWayBack, mends: false }), message);
            }
            assert.deepEqual(result(), asWanted(["w2", "w3"]));
        });
    });

    it("ends without an outage, whatever the placement, the size of a batch and the speed of the steps", () => {
        const worker = fc.record({ pods: fc.stringMatching(/^[abc]{0,3}$/), ticks: fc.nat(30) });
        const workers = fc.array(worker, { minLength: 2, maxLength: 6 });
        const property = fc.property(workers, fc.integer({ min: 1, max: 6 }), async (all, size) => {
            start(Object.fromEntries(all.map(({ pods }, index) => [`w${index}`, pods])));
            await up(size, { ticksOf: (name) => all[name[1]].ticks });
            const down = [...cluster.outages].filter((name) => cluster.replicas[name] > 1);
            assert.deepEqual([down, cordoned(), done.length], [[], [], all.length]);
        });
        return fc.assert(property, { seed: 1, numRuns: 40 });
    });
});
