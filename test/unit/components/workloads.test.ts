import { strict as assert } from "node:assert";
import { mock } from "node:test";
import { dueRollouts } from "../../../components/cluster/phases/dueRollouts";
import { AnyMaster } from "../../../components/ssh/anyMaster";
import {
    lastReplicas,
    missingAgents,
    parseRecord,
    podsToMoveFirst,
    shortfalls,
} from "../../../components/workloads/readiness";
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
const watchOf = (lists, onWorkloadTimeout = "fail") =>
    new WorkloadWatch(masterWith({ nodes: [{ bootId: "first" }], ...lists }), {
        workloadTimeoutSeconds: 0,
        onWorkloadTimeout,
    });

describe("the wait for workloads", () => {
    it("records what has a ready pod on the node, and keeps the record of an interrupted run", async () => {
        const others = [
            pod({ ownerKind: "Job" }),
            pod({ ownerName: "broken-x", ready: "False" }),
            agent({ ownerName: "logs", hostPaths: "" }),
        ];
        const watch = watchOf({ pods: [pod(), agent(), ...others], "pods,": [pod(), pod(), pending] });
        assert.deepEqual(await watch.record({ name: "w1", bootId: "first" }, "upgrade"), record);
        assert.deepEqual(
            await watchOf({ pods: [] }).record({ name: "w1", record: JSON.stringify(record) }, "upgrade"),
            record,
        );
        const empty = JSON.stringify({ ...record, workloads: [] });
        assert.deepEqual(await watch.record({ name: "w1", record: empty }, "upgrade"), record);
    });

    it("records the present boot of a node that has rebooted since the rollout began", async () => {
        const watch = watchOf({ nodes: [{ bootId: "second" }], pods: [agent()] });
        const recorded = await watch.record({ name: "w1", bootId: "first" }, "upgrade");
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

    it("moves one replica first only if all are on the node", () => {
        assert.deepEqual(
            [
                [pod(), pod()],
                [pod(), pending],
            ].map((pods) => podsToMoveFirst(record, pods).length),
            [1, 0],
        );
    });

    it("knows when a drain takes the last ready one of several replicas", () => {
        const last = (...objects) => lastReplicas(record.workloads, objects).join();
        assert.equal(last(deployment("2"), pod(), pending), "Deployment a/web (1 of 2 ready)");
        assert.deepEqual([last(deployment("2"), pod(), pod()), last(deployment("1"), pod())], ["", ""]);
    });

    it("can stop for a pod that finds no node, but not while its node is cordoned for a rollout", async () => {
        const watch = watchOf({ nodes: [{ bootId: "first" }], pods: [agent()], "pods,": [pod(), pending] });
        await assert.rejects(
            watch.afterReturn("w1", record),
            /a\/web \(1 of 2 ready, Unschedulable\). No further node/,
        );
        await watch.untilMoved("w1", record);
    });

    it("stops a removal for a pod that finds no node, if it is a replacement or the user has asked for it", async () => {
        const remove = (onTimeout, isReplacement) =>
            watchOf({ "pods,": [pod(), pending] }, onTimeout).untilMoved("w1", record, {
                isReplacement,
                lostClaims: [],
            });
        const refusal = /Without w1, no node can run Deployment a\/web \(1 of 2 ready, Unschedulable\)/;
        await assert.rejects(remove("warn", true), refusal);
        await assert.rejects(remove("fail", false), refusal);
        await remove("warn", false);
    });

    it("lets a replacement go on only for the pods whose local volumes the user gives up", async () => {
        const replace = (...claims) =>
            watchOf({ "pods,": claims.map((one) => ({ ...pending, claims: one })) }).untilMoved("w1", record, {
                isReplacement: true,
                lostClaims: ["a/data-0", "b/data-1"],
            });
        await replace("logs data-0");
        await assert.rejects(replace("data-0", "data-1"), /no node can run/);
    });

    it("stops a replacement, but no other removal, if no master tells what runs", async () => {
        const watch = new WorkloadWatch({ list: () => Promise.reject(new Error("down")) }, {});
        const replacement = { isReplacement: true, lostClaims: [] };
        await assert.rejects(watch.nodes(replacement), /Nodes cannot be listed .*down.*whether all pods fit/);
        await assert.rejects(watch.record({ name: "w1" }, "removal", replacement), /workloads of w1 cannot be/);
        assert.deepEqual(await watch.nodes({ ...replacement, isReplacement: false }), []);
    });

    it("does not take a Node that is gone for one whose network has returned", async () => {
        const clock = mock.method(Date, "now", () => clock.mock.callCount() * 3_600_000);
        await assert.rejects(
            watchOf({ nodes: [], pods: [], "pods,": [pod(), pod()] })
                .afterReturn("w1", record)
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
