import { strict as assert } from "node:assert";
import { volumeRefusal } from "../../../components/cluster/phases/checkLocalVolumes";
import {
    footprintOf,
    isGivenUp,
    lastReplicas,
    mustWaitFor,
    separateBatches,
} from "../../../components/workloads/drainRules";

const web = { kind: "StatefulSet", namespace: "a", name: "web" };
const pod = (node, more = {}) => ({
    kind: "Pod",
    namespace: "a",
    ownerKind: "StatefulSet",
    ownerName: "web",
    node,
    ready: "True",
    ...more,
});
const starting = (node) => pod(node, { ready: "False" });
const recordOf = (ready) => ({ workloads: ready ? [{ ...web, ready }] : [] });

describe("the last ready replicas of a workload", () => {
    /** Returns "moves" if one is evicted ahead of the others, and "waits" if none is. */
    const onW1 = (replicas, readyBefore, ...pods) =>
        lastReplicas("w1", recordOf(readyBefore), replicas ? [{ ...web, replicas }, ...pods] : pods)
            .map(({ spare }) => (spare ? "moves" : "waits"))
            .join();

    it("are not on a node if another one has a ready replica, if none is ready, or if it has only one", () => {
        assert.equal(onW1("2", 2, pod("w1"), pod("w2")), "");
        assert.equal(onW1("2", 2, starting("w1"), starting("w2")), "");
        assert.equal(onW1("1", 1, pod("w1"), starting("w2")), "");
    });

    it("stay while the others are broken, ending or missing", () => {
        for (const others of [[starting("w2")], [pod("w2", { deleted: "now" })], []]) {
            assert.equal(onW1("2", 1, pod("w1"), ...others), "waits");
        }
    });

    it("spare one, but no further one in the next run, unless the workload was scaled down", () => {
        assert.equal(onW1("3", 2, pod("w1"), pod("w1"), starting("w2")), "moves");
        assert.equal(onW1("3", 3, pod("w1"), pod("w1"), starting("w2")), "waits");
        assert.equal(onW1("2", 3, pod("w1"), pod("w1")), "moves");
    });

    it("are known by their pods if the controller is another one", () => {
        assert.equal(onW1(undefined, 2, pod("w1"), pod("w1", { deleted: "now" })), "waits");
        assert.equal(onW1(undefined, 1, pod("w1")), "");
    });
});

describe("a node beside one that is out", () => {
    const waits = (pods, evicted = 0) =>
        mustWaitFor(footprintOf("w1", recordOf(1), pods), footprintOf("w2", recordOf(evicted), []));

    it("goes if they share no workload", () => {
        assert.equal(waits([pod("w1"), pod("w3")]), false);
        assert.equal(waits(["w1", "w2"].map((node) => pod(node, { ownerKind: "DaemonSet" }))), false);
    });

    it("waits if the other has a replica, or has had one", () => {
        assert.ok(waits([pod("w1"), starting("w2"), pod("w3")]));
        assert.ok(waits([starting("w1"), pod("w3")], 2));
    });

    it("waits if a replica must move first", () => assert.ok(waits([pod("w1"), pod("w1")])));
});

describe("a removal", () => {
    it("drains nodes together only if they share no workload", () => {
        const nodes = ["ab", "b", "c", "", "a"].map((letters, index) => ({ index, workloads: [...letters] }));
        const batches = (size) => separateBatches(nodes, size).map((batch) => batch.map(({ index }) => index).join(""));
        assert.deepEqual(
            [batches(5), batches(2)],
            [
                ["023", "14"],
                ["02", "13", "4"],
            ],
        );
    });

    it("gives up the pods of a node in allowLossOf, but in a replacement only those of its volumes", () => {
        const removal = { allowLossOf: ["w1"], lostClaims: ["a/data-0"], isReplacement: false };
        const replacement = { ...removal, isReplacement: true };
        assert.ok(isGivenUp({ claims: [[]] }, "w1", removal));
        assert.ok(!isGivenUp({ claims: [[]] }, "w2", removal));
        assert.ok(isGivenUp({ claims: [["a/logs", "a/data-0"]] }, "w1", replacement));
        assert.ok(!isGivenUp({ claims: [["a/data-0"], []] }, "w1", replacement));
    });

    it("is refused until all nodes of each local volume are in allowLossOf", () => {
        const volumes = [["w1"], ["w2", "w3"]].map((nodes) => ({ nodes, description: `the volume of ${nodes[0]}` }));
        assert.match(volumeRefusal(volumes), /^With w1, the cluster loses the volume of w1\.\n/);
        assert.match(volumeRefusal(volumes, ["w1", "w2"]), /^With w2, w3, .*\n.*allowLossOf: \[w1, w2, w3\]/);
        assert.equal(volumeRefusal(volumes, ["w1", "w2", "w3"]), undefined);
    });
});
