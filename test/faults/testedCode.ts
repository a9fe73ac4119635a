import { changedSince, git } from "../support/git";
import type { Result } from "./report";

/** The code for the hosts and the engine. A change there makes the results stale. */
const subjects = ["components", "config", "hosts", "index.ts", "toolchain"];

/** Number of repaired faults that a release needs. All points would take days. */
const sampleSize = 30;

const uncommitted = "-dirty";

/** Last commit that changed the subjects. A suffix marks uncommitted changes. */
export function commitUnderTest(): string {
    const ofSubjects = (...args: string[]): string => git(...args, "--", ...subjects);
    const suffix = ofSubjects("status", "--porcelain") ? uncommitted : "";
    return ofSubjects("log", "-1", "--format=%h", "--abbrev=7") + suffix;
}

/** Returns why these results of a Report are not enough for the present code. Empty if they are. */
export function whyFaultsAreStale(results: Result[]): string[] {
    if (results.some(({ outcome }) => outcome === "wrong")) {
        return ["(failed)"];
    }
    const repaired = results.filter(({ outcome }) => outcome === "ok");
    if (repaired.length < sampleSize) {
        return [`(${repaired.length} of ${sampleSize} results)`];
    }
    const [{ commit }] = repaired;
    return commit.endsWith(uncommitted) ? ["(ran on uncommitted code)"] : changedSince(commit, subjects);
}
