/** Command that brings a node to the configured state. It contains version and settings, so that a plan shows them. */
export function maintain(kubernetesVersion: string, settingsDigest: string): string {
    return `maintain ${kubernetesVersion} ${settingsDigest}`;
}

/** Reads the Kubernetes version from that command in a resource; undefined for any other command. */
export function maintainedVersion(command: string | undefined): string | undefined {
    return /\/step maintain (\d+\.\d+\.\d+(-rc\.\d+)?)\b/.exec(command ?? "")?.[1];
}
