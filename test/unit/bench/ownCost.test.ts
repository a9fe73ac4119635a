import { strict as assert } from "node:assert";
import { type OwnCost, ownCost } from "../../../bench/ownCost";

/** Of a run from 100 to 200. */
function costOf(...steps: [step: string, host: string, begin: number, end: number][]): OwnCost {
    const spans = steps.map(([step, host, begin, end]) => ({ step, host, begin, end }));
    return ownCost({ title: "pulumi up", begin: 100, end: 200, spans });
}

describe("our own cost in a run", () => {
    it("is the time in which no step runs on any host, without the wait for Ready", () => {
        const cost = costOf(
            ["join", "m2", 150, 180],
            ["prepare", "m1", 110, 130],
            ["prepare", "m2", 120, 145],
            ["Ready", "nodes", 190, 200],
        );
        assert.deepEqual([cost.gaps, cost.extraSteps, cost.sum], [25, 0, 25]);
        assert.deepEqual(
            cost.delays.map(({ at, milliseconds, words }) => [at, milliseconds, words]),
            [
                [0, 10, "no step between the start and prepare on m1"],
                [45, 5, "no step between prepare on m2 and join on m2"],
                [80, 10, "no step between join on m2 and Ready on nodes"],
            ],
        );
    });

    it("has a step that the script lacks only while none of the script's runs, and counts each moment once", () => {
        const cost = costOf(
            ["join", "m2", 100, 160],
            ["grant-access", "m1", 110, 120],
            ["encrypt-again", "m1", 150, 180],
            ["departures", "lb", 170, 180],
        );
        assert.deepEqual([cost.gaps, cost.extraSteps, cost.sum], [20, 20, 40]);
        assert.deepEqual(
            cost.delays.map(({ words }) => words),
            [
                "encrypt-again on m1",
                "encrypt-again on m1, departures on lb",
                "no step between encrypt-again on m1, departures on lb and the end",
            ],
        );
    });

    it("leaves out what happens before and after the run", () => {
        assert.equal(costOf(["departures", "lb", 50, 250]).extraSteps, 100);
    });
});
