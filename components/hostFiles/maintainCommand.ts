import { storedArguments } from "../pulumi/steps";

/** Reads the Kubernetes version from the `update` of the step `node`; undefined if it has none. */
export function maintainedVersion(command: string | undefined): string | undefined {
    const [version = ""] = storedArguments("node", command);
    return /^\d+\.\d+\.\d+(-rc\.\d+)?\b/.exec(version)?.[0];
}

/** Whether the node is drained for new checkpoints of kubelet. */
export function needsCheckpoints(formerCommand: string | undefined, command: string | undefined): boolean {
    const [, formerSettings, formerCheckpoints] = storedArguments("node", formerCommand);
    const [, settings, checkpoints] = storedArguments("node", command);
    return Boolean(formerSettings && settings) && settings !== formerSettings && checkpoints !== formerCheckpoints;
}
