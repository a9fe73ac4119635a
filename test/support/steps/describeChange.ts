import { strict as assert } from "node:assert";
import { createHash } from "node:crypto";
import { isPastDeadline } from "../../deadline";
import type { Cluster, State } from "./cluster";
import type { Situation } from "./situations";
import type { Step } from "./steps";

export interface Change {
    given: Situation;
    steps: Step[];
    /** Checks the result of the steps. */
    check(cluster: Cluster): void;
    /** Does what the user does to take the change back after this step was interrupted, and checks the result. */
    takeBack?(cluster: Cluster, interrupted: Step): Promise<void>;
    /** Which steps are interrupted. Default: all. */
    interrupts?(step: Step): boolean;
    /** The sample: for each pattern, the first point that matches. Default: one point that the seed chooses. */
    always?: RegExp[];
    /** Whether a repetition begins with the first step, as with `npm run recover`. Pulumi continues with the failed one. */
    startsOver?: boolean;
    /** Paths that a second run changes on purpose. */
    changesAgain?: RegExp;
    /** Whether etcd may be without a quorum meanwhile. */
    hasOutage?: boolean;
}

/** What a step leaves if it is killed before a command. */
interface Point {
    /** "HOST STEP|FUNCTION|COMMAND" */
    name: string;
    step: Step;
    state: State;
}

const all = process.env.STEP_POINTS === "all";
const seed = process.env.STEP_SEED ?? "1";

/**
 * Tests a change: run twice, interrupted and repeated, interrupted and taken back.
 */
export function describeChange(title: string, change: Change): void {
    const { given, steps, check, takeBack, startsOver, changesAgain, hasOutage } = change;
    describe(title, function () {
        this.timeout(all ? 1_800_000 : 300_000);
        let cluster: Cluster;
        const points: Point[] = [];
        const results: State[] = [];
        const assertQuorumHeld = () => assert.ok(hasOutage || !cluster.hadOutage, "etcd has lost its quorum");

        before(async () => {
            cluster = await given();
            for (const step of steps) {
                if (change.interrupts?.(step) ?? true) {
                    points.push(...(await runAndCopy(cluster, step)));
                } else {
                    await cluster.run(step);
                }
                results.push(cluster.save());
            }
        });

        it("succeeds, and a second run of a step changes nothing", async () => {
            check(cluster);
            assertQuorumHeld();
            for (const [index, step] of steps.entries()) {
                cluster.restore(results[index]);
                await cluster.run(step);
                const changes = cluster.changes(results[index]).filter((path) => !changesAgain?.test(path));
                assert.deepEqual(changes, [], `${step.name} on ${step.host}`);
            }
        });

        const itAtPoints = (name: string, proceed: (step: Step) => Promise<void>) =>
            it(name, async function () {
                const failures: string[] = [];
                for (const point of select(points, change, `${seed} ${title} ${name}`)) {
                    if (isPastDeadline() && failures.length === 0) {
                        this.skip();
                    }
                    cluster.restore(point.state);
                    cluster.settle(point.step.host);
                    await proceed(point.step)
                        .then(assertQuorumHeld)
                        .catch((error) => failures.push(`Interrupted at ${point.name}\n${error.message}`));
                }
                assert.ok(failures.length === 0, failures.join("\n\n"));
            });

        itAtPoints("is interrupted and repeated", async (step) => {
            await cluster.run(...steps.slice(startsOver ? 0 : steps.indexOf(step)));
            check(cluster);
        });

        if (takeBack) {
            itAtPoints("is interrupted and taken back", (step) => takeBack(cluster, step));
        }
    });
}

/** Runs a step, and returns a point for each state that it passes through. */
async function runAndCopy(cluster: Cluster, step: Step): Promise<Point[]> {
    const points: Point[] = [];
    let state = cluster.save();
    const { status, stderr } = await cluster.attempt(step, (command) => {
        const now = cluster.save([step.host]);
        // A file that is about to be renamed into its place makes no new state.
        if (cluster.changes(state, now).some((path) => !/\.(tmp|new)(\/|$)/.test(path))) {
            state = { ...state, ...now };
            points.push({ name: `${step.host} ${command}`, step, state });
        }
    });
    assert.equal(status, 0, stderr);
    return points;
}

/** Chooses by the points' names, so that the sample stays the same if a script gets other commands elsewhere. */
function select(points: Point[], { always = [] }: Change, salt: string): Point[] {
    assert.ok(points.length > 0, "The steps change nothing");
    const named = always.map((pattern) => {
        const point = points.find(({ name }) => pattern.test(name));
        assert.ok(point, `No point matches ${pattern}:\n${points.map(({ name }) => name).join("\n")}`);
        return point;
    });
    const lot = ({ name }: Point) => createHash("sha256").update(`${salt} ${name}`).digest("hex");
    const drawn = points.reduce((least, point) => (lot(point) < lot(least) ? point : least));
    const sample = named.length > 0 ? named : [drawn];
    return all ? points : sample;
}
