import { storedArguments } from "../pulumi/steps";

/** Reads the Kubernetes version from the `update` of the step `node`; undefined if it has none. */
export function maintainedVersion(command: string | undefined): string | undefined {
    const [version = ""] = storedArguments("node", command);
    return /^\d+\.\d+\.\d+(-rc\.\d+)?\b/.exec(version)?.[0];
}
