import { strict as assert } from "node:assert";
import { mock } from "node:test";
import { workersOfRun } from "../../../components/cluster/plan/workersOfRun";
import { ReturningWorkers } from "../../../components/workloads/returningWorkers";
import { previousWith } from "../../support/previousState";

describe("workers whose machines have changed", () => {
    afterEach(() => mock.restoreAll());

    /** @param ready by the names of the Nodes; an Error if no master answers */
    function beforeDrainOf(node: string, ready: Record<string, boolean> | Error, isUpgrade = false) {
        mock.restoreAll(); // else the second mock of a test would restore the first one
        const clock = mock.method(Date, "now", () => clock.mock.callCount() * 3_600_000);
        const list = async () =>
            ready instanceof Error
                ? Promise.reject(ready)
                : Object.entries(ready).map(([name, isReady]) => ({ name, ready: isReady ? "True" : "False" }));
        const workers = Promise.resolve({ active: ["w1", "w2"], masters: ["m2"], takenOut: ["w1"] });
        return new ReturningWorkers({ mayFollow: async () => true }, { list }, workers).beforeDrain(node, isUpgrade);
    }

    it("hold back the drain of another worker until they are seen to be Ready", async () => {
        const refusal = /w2 is not drained, .* w1 to become Ready\. .*paused: true/;
        await assert.rejects(beforeDrainOf("w2", { w1: false, w2: true }), refusal);
        await assert.rejects(beforeDrainOf("w2", { w2: true }), refusal);
        await assert.rejects(beforeDrainOf("w2", new Error("down")), /w2 is not drained, .*down/);
        await beforeDrainOf("w2", { w1: true, w2: true });
    });

    it("hold back a master that takes pods, except in the upgrade after which they join", async () => {
        await assert.rejects(beforeDrainOf("m2", { m2: true, w1: false }), /m2 is not drained, .* w1 to become Ready/);
        await beforeDrainOf("m2", { m2: true, w1: false }, true);
    });

    it("hold back neither a master without pods, their own turn, nor a worker that is out of service anyway", async () => {
        for (const node of ["m1", "w1", "w2"]) {
            await beforeDrainOf(node, { m1: true, w1: false, w2: false });
        }
    });

    it("are those of this run, and those that an unfinished run has rebuilt", () => {
        const former = { instance: "second", changes: 1, rebuilds: 1 };
        const takenOut = (machine, { entry = {}, changes = {}, steps = { "w1-rejoin-1": {} } } = {}) => {
            const facts = { name: "w1", role: "worker", isPrepared: true, isInUse: true, instance: "second", former };
            const plan = { masters: [], workers: [{ name: "w1", ...entry }] };
            const previous = { ...previousWith(["w1"], steps), changes };
            return workersOfRun(plan, previous, [{ ...facts, ...machine }]).takenOut.join();
        };
        const rebuilt = { instance: "third" };
        assert.deepEqual(
            [
                takenOut(rebuilt),
                takenOut({ resources: "resized" }),
                takenOut({}, { steps: {} }),
                takenOut({}, { changes: { attempt: 2, ended: 1, takenOut: ["w1"] } }),
            ],
            ["w1", "w1", "w1", "w1"],
        );
        assert.deepEqual(
            [takenOut({}), takenOut({ ...rebuilt, isInUse: false }), takenOut(rebuilt, { entry: { drained: true } })],
            ["", "", ""],
        );
        assert.equal(takenOut({}, { changes: { attempt: 2, ended: 1, hosts: { w1: "" } } }), "", "rebuilt long ago");
    });
});
