import { strict as assert } from "node:assert";
import { runWithRetry, subsetOf } from "../../conformance/subset";

describe("the subset of the conformance cases", () => {
    const others = Array.from({ length: 70 }, (_, index) => `[sig-apps] case ${index}`);

    it("has all cases about authentication and a sample of the others, in whatever order they are listed", () => {
        const names = [...others, "[sig-auth] one", "[sig-auth] two"];
        assert.deepEqual(subsetOf(names).slice(10), ["[sig-auth] one", "[sig-auth] two"]);
        assert.deepEqual(subsetOf([...names].reverse()), subsetOf(names));
    });

    it("leaves out cases that take long or cannot pass in the lab", () => {
        const ends = ["[Slow]", "[Serial]", "should allow server and client pods to establish an mTLS connection"];
        assert.deepEqual(subsetOf(ends.map((end) => `[sig-auth] ${end}`)), []);
    });

    it("repeats only the cases that fail, and reports both rounds", async () => {
        const runs: string[][] = [];
        const { first, second } = await runWithRetry(["good", "flaky", "bad"], async (names) => {
            const failing = runs.push(names) === 1 ? ["flaky", "bad"] : ["bad"];
            return names.map((name) => ({ name, seconds: 1, failure: failing.includes(name) ? "no" : undefined }));
        });
        assert.deepEqual(runs.slice(1), [["flaky", "bad"]]);
        assert.deepEqual(
            [first, second].map((round) => round.map(({ name }) => name)),
            [["flaky", "bad"], ["bad"]],
        );
    });
});
