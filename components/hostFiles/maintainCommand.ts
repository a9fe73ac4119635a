import { steps, storedArguments } from "../pulumi/steps";

/** The script of the step `node` with its arguments. Programs may import it. */
export function maintain(kubernetesVersion: string, settingsDigest: string): string {
    return `${steps.node.update} ${kubernetesVersion} ${settingsDigest}`;
}

/** Reads the Kubernetes version from the `update` of the step `node`; undefined if it has none. */
export function maintainedVersion(command: string | undefined): string | undefined {
    const [version = ""] = storedArguments("node", command);
    return /^\d+\.\d+\.\d+(-rc\.\d+)?\b/.exec(version)?.[0];
}
