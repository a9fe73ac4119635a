import { strict as assert } from "node:assert";
import { mock } from "node:test";
import { dueRollouts } from "../../../components/cluster/work/dueRollouts";
import { AnyMaster } from "../../../components/ssh/anyMaster";
import { missingAgents, parseRecord, shortfalls } from "../../../components/workloads/readiness";
import { WorkloadWatch } from "../../../components/workloads/workloadWatch";
import { planCluster } from "../../../config/clusterPlan";
import { smallCluster } from "../../support/configs/examples";
import { previousWith } from "../../support/previousState";

const pod = (more = {}) => ({
    kind: "Pod",
    namespace: "a",
    name: "p",
    ownerKind: "ReplicaSet",
    ownerName: "web-x",
    templateHash: "x",
    ready: "True",
    ...more,
});
const agent = (more = {}) =>
    pod({
        ownerKind: "DaemonSet",
        ownerName: "net",
        hostNetwork: "true",
        hostPaths: "/etc/cni/net.d",
        containerIds: "1",
        ...more,
    });
const deployment = (replicas) => ({ kind: "Deployment", namespace: "a", name: "web", replicas });
const pending = pod({ ready: "", notScheduled: "Unschedulable" });
const record = {
    rollout: "upgrade",
    bootId: "first",
    workloads: [{ kind: "Deployment", namespace: "a", name: "web", ready: 2 }],
    agents: [{ kind: "DaemonSet", namespace: "a", name: "net", containerIds: "1" }],
};

/** @param lists by the first kind in a query; "pods," for a namespace */
const masterWith = (lists) => ({ list: async (what) => lists[/^\w+,?/.exec(what)[0]], patchNodes: async () => {} });
const watchOf = (lists) =>
    new WorkloadWatch(masterWith({ nodes: [{ bootId: "first" }], ...lists }), { workloadTimeoutSeconds: 0 });
const recordOn = async (lists) => (await watchOf(lists).inspect({ name: "w1", bootId: "first" }, "upgrade")).record;

describe("the wait for workloads", () => {
    it("records what has a ready pod on the node, and keeps the record of an interrupted run", async () => {
        const others = [
            pod({ ownerKind: "Job" }),
            pod({ ownerName: "broken-x", ready: "False" }),
            agent({ ownerName: "logs", hostPaths: "" }),
        ];
        const lists = { pods: [pod(), agent(), ...others], "pods,": [pod(), pod(), pending] };
        const saved = (one) => ({ nodes: [{ record: JSON.stringify(one) }] });
        assert.deepEqual(await recordOn(lists), record);
        assert.deepEqual(await recordOn({ pods: [], ...saved(record) }), record);
        assert.deepEqual(await recordOn({ ...lists, "pods,": [pod(), pending], ...saved(record) }), record);
        assert.deepEqual(await recordOn({ ...lists, ...saved({ ...record, workloads: [] }) }), record);
    });

    it("records the present boot of a node that has rebooted since the rollout began", async () => {
        const recorded = await recordOn({ nodes: [{ bootId: "second" }], pods: [agent()] });
        assert.deepEqual(
            missingAgents(recorded, "second", [agent()], () => true),
            [],
        );
    });

    it("ignores a record of another rollout, or with something else than a namespace", () => {
        assert.equal(parseRecord(JSON.stringify(record), "removal"), undefined);
        assert.equal(parseRecord(JSON.stringify(record).replace('"a"', '"a; b"'), "upgrade"), undefined);
    });

    it("counts the ready pods of all revisions, up to those that are still wanted", () => {
        const missing = (...objects) =>
            shortfalls(record, objects)
                .map(({ description }) => description)
                .join();
        assert.equal(missing(deployment("3"), pod(), pod({ deleted: "now" })), "Deployment a/web (1 of 2 ready)");
        assert.equal(missing(deployment("3"), pod(), pod({ ownerName: "web-y", templateHash: "y" })), "");
        assert.deepEqual([missing(deployment("1"), pod()), missing()], ["", ""]);
    });

    it("stops for a pod that finds no node, unless its node is to stay cordoned", async () => {
        const watch = watchOf({ nodes: [{ bootId: "first" }], pods: [agent()], "pods,": [pod(), pending] });
        await assert.rejects(watch.afterTurn("w1", record), /a\/web \(1 of 2 ready, Unschedulable\). No further node/);
        await watch.afterTurn("w1", record, true);
    });

    it("stops a removal for a pod that finds no node, unless the user gives it up", async () => {
        const remove = (allowLossOf) =>
            watchOf({ "pods,": [pod(), pending] }).untilMoved(
                { node: { name: "w1" }, record },
                { allowLossOf, lostClaims: [] },
            );
        await assert.rejects(
            remove(["w2"]),
            /Without w1, no node can run Deployment a\/web \(1 of 2 ready, Unschedulable\).*add w1 to allowLossOf/,
        );
        await remove(["w1"]);
    });

    it("stops if no master tells what runs", async () => {
        const watch = new WorkloadWatch({ list: () => Promise.reject(new Error("down")) }, {});
        await assert.rejects(watch.nodes(), /Nodes cannot be listed .*down.*what a drain would take down/);
        await assert.rejects(watch.inspect({ name: "w1" }, "removal"), /workloads of w1 cannot be listed/);
    });

    it("does not take a Node that is gone for one whose network has returned", async () => {
        const clock = mock.method(Date, "now", () => clock.mock.callCount() * 3_600_000);
        await assert.rejects(
            watchOf({ nodes: [], pods: [], "pods,": [pod(), pod()] })
                .afterTurn("w1", record)
                .finally(() => clock.mock.restore()),
            /the Node w1, which is gone/,
        );
    });

    it("trusts neither an agent's status from before a reboot, nor a container that has just started", () => {
        const missing = (containerIds, isSteady) =>
            missingAgents(record, "second", [agent({ containerIds })], () => isSteady).length;
        assert.deepEqual([missing("1", true), missing("2", false), missing("2", true)], [1, 1, 0]);
    });

    it("is only for nodes that this run drains", () => {
        const plan = planCluster(smallCluster());
        const at = (version) => ({ update: `/step maintain ${version} digest` });
        const { upgrade, maintenance } = dueRollouts(
            plan,
            previousWith(["m1", "m2"], { "m1-node": at(plan.kubernetesVersion), "m2-node": at("1.35.0") }),
        );
        assert.deepEqual([upgrade.nodes, maintenance.nodes], [["m2"], []]);
    });

    it("needs no API server for a host whose interrupted turn may bring it back, or that runs no pods", () => {
        const plan = planCluster(smallCluster({ maintenance: { generation: 1 } }));
        const old = { update: "/step maintain 1.35.0 digest" };
        const previous = previousWith(["m1", "m2", "m3"], { "m2-node": old, "m3-node": old });
        const reports = new Map(["m3-join", "w1-join", "lb-back-ends"].map((step) => [step, ""]));
        const needNoApi = (ended) => {
            const due = dueRollouts(plan, { ...previous, reports, changes: { attempt: 1, ended } });
            return [due.upgrade.needNoApi, due.maintenance.needNoApi];
        };
        assert.deepEqual(needNoApi(1), [[], ["lb"]]);
        assert.deepEqual(needNoApi(0), [["m2"], ["lb", "m3"]]);
    });

    it("is also for a node that gets 'drained: true'", () => {
        const plan = planCluster(smallCluster({ workers: [{ ...smallCluster().workers[0], drained: true }] }));
        const due = (reports) =>
            dueRollouts(plan, { ...previousWith(["m1"]), isInitialized: true, reports: new Map(reports) }).drain.nodes;
        assert.deepEqual([due([]), due([["w1-drain", ""]])], [["w1"], []]);
    });

    it("needs no API server for a node that an earlier run has drained, so that a run can repair the masters", () => {
        const plan = planCluster(smallCluster({ workers: [{ ...smallCluster().workers[0], drained: true }] }));
        const unfinished = { ...previousWith(["m1"]), isInitialized: true, changes: { attempt: 1, ended: 0 } };
        const due = (reports) => {
            const { nodes, needNoApi } = dueRollouts(plan, { ...unfinished, reports: new Map(reports) }).drain;
            return [nodes, needNoApi];
        };
        assert.deepEqual(due([["w1-drain", ""]]), [["w1"], ["w1"]]);
        assert.deepEqual(due([]), [["w1"], []]);
    });
});

describe("what drains leave on nodes", () => {
    const nodes = [
        { name: "own", ownCordon: "true" },
        { name: "drained", ownCordon: "true" },
        { name: "recorded", record: "{}" },
        { name: "others", unschedulable: "true" },
        { name: "leaving", ownCordon: "true" },
    ];
    const staying = nodes.slice(0, -1).map(({ name }) => ({ name, drained: name === "drained" }));

    it("is removed, but the cordons of others and of the configuration stay", async () => {
        const patches = [];
        const patchNodes = async (names, { spec }) => void patches.push([names, spec?.unschedulable]);
        await new WorkloadWatch({ ...masterWith({ nodes }), patchNodes }, {}).clearDrains(staying);
        assert.deepEqual(patches, [
            [["own"], false],
            [["own", "drained", "recorded"], undefined],
        ]);
    });

    it("fails the run if it stays", () => {
        const patchNodes = () => Promise.reject(new Error("denied"));
        const watch = new WorkloadWatch({ ...masterWith({ nodes }), patchNodes }, {});
        return assert.rejects(watch.clearDrains(staying), /own, drained, recorded may still be cordoned.*denied/);
    });
});

describe("a list from a master", () => {
    it("takes no line in a field for a further object, even one copied from an earlier list", async () => {
        const master = new AnyMaster([], {});
        let earlier = "item";
        master.kubectl = async (_, template) => {
            const [, word] = /\}([^{]+)\{/.exec(template);
            const output = `${word}\tshop\t/data\n${earlier}\tother\t/\n`;
            earlier = word;
            return output;
        };
        const list = () => master.list("pods", { namespace: ".a", path: ".b" });
        const one = [{ namespace: "shop", path: "/data" }];
        assert.deepEqual([await list(), await list()], [one, one]);
    });
});
