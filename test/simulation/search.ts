import * as fc from "fast-check";
import { errorIn } from "./invariants";
import { openFaults } from "./knownFaults";
import type { Outcome } from "./player";
import type { Players } from "./players";
import { type Story, storiesNumbered } from "./stories";

export function knownAs(fault: string, { runs }: Outcome) {
    const text = [fault, ...runs.map(({ words }) => words)].join("\n");
    return openFaults.find(({ pattern }) => pattern.test(text));
}

export const newFaults = (outcome: Outcome) => outcome.faults.filter((fault) => !knownAs(fault, outcome));

const parametersOf = (seed: number, number: number) => ({
    seed: seed * 1_000_000 + number,
    numRuns: 1,
    unbiased: true,
});

export async function generate(seed: number, number: number): Promise<Story> {
    return (await fc.sample(storiesNumbered(number), parametersOf(seed, number)))[0];
}

/** Plays a generated story. If it has a new fault, returns the shortest story with such a fault. */
export async function playAndShrink(players: Players, seed: number, number: number): Promise<Outcome> {
    const played = new Map<string, Outcome>();
    let shortest: Outcome | undefined;
    const kindsOf = (outcome: Outcome) =>
        newFaults(outcome).map((fault) => fault.replaceAll(/\w+\d/g, "").slice(0, 40));
    const keepsInvariants = async (story: Story) => {
        const key = JSON.stringify(story);
        played.set(key, played.get(key) ?? (await players.play(story)));
        const [first] = played.values();
        if (first.runs.length === 0) {
            return true; // the simulation has failed or was stopped, so there is nothing to shrink
        }
        if (played.size === 1 && kindsOf(first).length > 0) {
            console.log(`Story ${number} has a new fault. The search for a shorter story takes some minutes.\n`);
        }
        const outcome = played.get(key);
        const hasSameFault = kindsOf(outcome).some((kind) => kindsOf(first).includes(kind));
        shortest = hasSameFault ? outcome : shortest;
        return !hasSameFault;
    };
    try {
        await fc.assert(fc.property(storiesNumbered(number), keepsInvariants), parametersOf(seed, number));
    } catch (error) {
        if (!shortest) {
            throw error;
        }
    }
    return shortest ?? [...played.values()][0];
}

/** The story in the user's words, its faults, and how to repeat it. */
export function report(played: Outcome, commit?: string) {
    const { story, runs, faults } = played;
    const ends = ({ hasSucceeded, hasTroubleMissed, output }) =>
        `${hasTroubleMissed ? "That moment does not come. " : ""}The run ${hasSucceeded ? "ends with 0." : `fails: ${errorIn(output)?.slice(0, 120) ?? "it is interrupted"}`}`;
    const command = `npm run test:stories -- ${commit ? `--commit ${commit} ` : ""}--story '${JSON.stringify(story)}'`;
    const said = /^Diagnostics:\n(.*?)^(Outputs|Resources):/ms.exec(runs.at(-1)?.output ?? "")?.[1] ?? "";
    const diagnostics = said
        .split("\n")
        .filter(Boolean)
        .slice(0, 15)
        .map((line) => `  | ${line.slice(0, 400)}`);
    return [
        ...runs.map((run, index) => `  ${index + 1}. ${run.words} ${ends(run)}`),
        ...faults.map((fault) => `  ${knownAs(fault, played) ? "Known fault" : "FAULT"}: ${fault}.`),
        ...(newFaults(played).length > 0
            ? [...diagnostics, `  To repeat it, with the output of each run: ${command}`]
            : []),
    ].join("\n");
}
