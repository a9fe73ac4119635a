import { labLimitOf } from "./labLimits";
import { type Runner, runAlone, runOnce } from "./schedule";
import type { Attempt } from "./suite";

/** Cases that depend on what a change of the cluster can break: the CAs, tokens, watches and the paths between nodes. */
const always = [
    "[sig-auth]",
    "Aggregator",
    "Watchers",
    "Networking Granular Checks",
    "should provide DNS for services",
    "functioning NodePort service",
    "over websockets",
];

/** Of the other cases, one in so many is taken. */
const stride = 7;

/** Returns cases of all areas that together take at most about ten minutes. */
export function subsetOf(names: string[]): string[] {
    return names
        .filter((name) => !/\[(Serial|Slow|Disruptive)\]/.test(name) && !labLimitOf(name))
        .sort()
        .filter((name, index) => index % stride === 0 || always.some((part) => name.includes(part)));
}

/** Runs the cases, and those that fail once more, alone. Returns the failures of both rounds. */
export async function runWithRetry(
    names: string[],
    run: Runner["run"],
): Promise<{ first: Attempt[]; second: Attempt[] }> {
    const failuresOf = async (schedule: typeof runOnce, chosen: string[]) => {
        const attempts: Attempt[] = [];
        await schedule(chosen, { run, heard: (attempt) => attempts.push(attempt) });
        return attempts.filter(({ failure }) => failure !== undefined);
    };
    const first = await failuresOf(runOnce, names);
    const again = first.map(({ name }) => name);
    return { first, second: await failuresOf(runAlone, again) };
}
