import { strict as assert } from "node:assert";
import { applicationOutages } from "../../../components/cluster/plan/applicationOutage";
import { planCluster } from "../../../config/clusterPlan";
import { smallCluster } from "../../support/configs/examples";

describe("the warning that applications go down with a master", () => {
    const { masters, workers } = smallCluster();

    /** @param open number of the masters that take pods. @returns the nodes in the warnings */
    function warned(kind: string, open: number, ofWorker?: object, away: string[] = []): string[] {
        const plan = planCluster(
            smallCluster({
                masters: masters.map((master, index) => (index < open ? { ...master, taints: [] } : master)),
                workers: ofWorker ? [{ ...workers[0], ...ofWorker }] : [],
            }),
        );
        const rollouts = { upgrade: { nodes: [] }, maintenance: { nodes: [] }, [kind]: { nodes: ["m1", "m2", "m3"] } };
        return applicationOutages(plan, rollouts, (name) => !away.includes(name)).map((words) => words.split(" ")[0]);
    }

    for (const kind of ["upgrade", "maintenance"]) {
        it(`comes in the ${kind} of the only node for pods`, () => {
            assert.deepEqual(warned(kind, 1), ["m1"]);
            assert.deepEqual(warned(kind, 1, { drained: true }), ["m1"]);
            assert.deepEqual(warned(kind, 1, { taints: [{ key: "a", effect: "NoSchedule" }] }), ["m1"]);
            assert.deepEqual([warned(kind, 2), warned(kind, 1, {}), warned(kind, 0, {})], [[], [], []]);
        });
    }

    it("counts on a worker that joins in the same run only after the upgrade", () => {
        assert.deepEqual([warned("upgrade", 1, {}, ["w1"]), warned("maintenance", 1, {}, ["w1"])], [["m1"], []]);
    });

    it("does not come without a drain", () => assert.deepEqual(warned("containerd", 1), []));
});
