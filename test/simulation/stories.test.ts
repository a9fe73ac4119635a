import { strict as assert } from "node:assert";
import { mendedFaults, openFaults } from "./knownFaults";
import type { Outcome } from "./player";
import { Players } from "./players";
import { knownAs, newFaults, playAndShrink, report } from "./search";
import { inWords, noCache } from "./stories";

const seed = 1;
/** These show that the generator works. The search for new faults is `npm run test:stories`. */
const sample = [3, 16];
/** What the sample lacks. */
const chosen = [
    [{ edits: ["replaces m1 with m5"], trouble: noCache, at: "w1: before the run" }, { edits: ["sets maxPods"] }],
    [{ edits: ["removes m3", "removes w2"] }],
];

/** A second edit or a flag may keep a run from its moment. */
const hasItsTrouble = ({ story: [first], runs }: Outcome) =>
    first.edits.length > 1 || first.flags || !runs[0].hasTroubleMissed;

describe("stories on a simulated cluster", function () {
    this.timeout(1_800_000);

    let players: Players;
    let playing: Map<unknown, Promise<Outcome>>;
    before(() => {
        players = new Players();
    });
    after(() => players?.stop());

    const shows = (known, outcome: Outcome) => outcome.faults.some((fault) => knownAs(fault, outcome) === known);

    /** Steps that run at the same time can end in another order. */
    async function playUntilShown(known, tries = 3) {
        const outcome = await players.play(known.story);
        return shows(known, outcome) || tries === 1 ? outcome : playUntilShown(known, tries - 1);
    }

    async function check(key, isAsExpected: (outcome: Outcome) => boolean, advice = "") {
        const outcome = await playing.get(key);
        assert.ok(newFaults(outcome).length === 0, `\n${report(outcome)}`);
        assert.ok(isAsExpected(outcome), `${advice}\n${report(outcome)}`);
    }

    describe("that are new", () => {
        before(() => {
            // All begin now, so that each core has one.
            playing = new Map([
                ...chosen.map((story) => [story, players.play(story)]),
                ...sample.map((number) => [number, playAndShrink(players, seed, number)]),
            ]);
        });

        for (const story of chosen) {
            it(`succeed: ${story.map(inWords).join(" ")}`, () =>
                check(story, ({ runs }) => runs.every((run) => run.hasSucceeded && !run.hasTroubleMissed)));
        }

        for (const number of sample) {
            it(`show no new fault: story ${number}`, () =>
                check(number, hasItsTrouble, "The edit has other moments now. Run: npm run test:stories -- --record"));
        }
    });

    describe("with known faults @long", () => {
        before(() => {
            playing = new Map([
                ...openFaults.map((known) => [known, playUntilShown(known)]),
                ...Object.values(mendedFaults).map((story) => [story, players.play(story)]),
            ]);
        });

        for (const known of openFaults) {
            it(`still show the open fault: ${known.title}`, () =>
                check(known, (outcome) => shows(known, outcome), "If it is mended, move its story to mendedFaults."));
        }

        for (const [title, story] of Object.entries(mendedFaults)) {
            it(`no longer show: ${title}`, () =>
                check(story, ({ faults, runs }) => faults.length === 0 && !runs.some((run) => run.hasTroubleMissed)));
        }
    });
});
