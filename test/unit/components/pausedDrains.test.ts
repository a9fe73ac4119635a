import { strict as assert } from "node:assert";
import { checkPausedDrains } from "../../../components/cluster/plan/pausedWorkers";
import { previousWith } from "../../support/previousState";

describe("a worker with both 'drained' and 'paused'", () => {
    const plan = { workers: [{ name: "w1", drained: true, paused: true }] };
    const check = (steps, more = {}) => checkPausedDrains(plan, { ...previousWith(["m1", "w1"], steps), ...more });

    it("is refused if one edit sets both", () => {
        assert.throws(() => check({}), /w1: .*'drained: true' first, and add 'paused: true' in a second run/);
    });

    it("is accepted after its drain, and before it has joined", () => {
        assert.deepEqual(check({ "w1-drain": { digest: "d" } }), []);
        assert.deepEqual(check({}, { joined: new Set(["m1"]) }), []);
    });

    it("gets a warning if its drain has failed, or if it was paused before", () => {
        const warnings = [
            check({ "w1-drain": { digest: "" } }),
            check({ "w1-drain-undo": {} }),
            check({}, { paused: new Map([["w1", {}]]) }),
        ];
        for (const [warning] of warnings) {
            assert.match(warning, /w1: .*its pods may still run/);
        }
    });
});
