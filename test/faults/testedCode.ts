import { productCode } from "../productCode";
import { changedSince, git } from "../support/git";
import type { Result } from "./report";

/** Number of repaired faults that a release needs. All points would take days. */
const sampleSize = 10;

const uncommitted = "-dirty";

/** Last commit that changed the product code. A suffix marks uncommitted changes. */
export function commitUnderTest(): string {
    const ofProduct = (...args: string[]): string => git(...args, "--", ...productCode);
    const suffix = ofProduct("status", "--porcelain") ? uncommitted : "";
    return ofProduct("log", "-1", "--format=%h", "--abbrev=7") + suffix;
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
    return commit.endsWith(uncommitted) ? ["(ran on uncommitted code)"] : changedSince(commit, productCode);
}
