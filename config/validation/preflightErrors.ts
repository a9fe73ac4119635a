import type { CompleteClusterConfig } from "../schema/cluster";
import { placedNodes } from "./nodePaths";

/** Returns the names for kubeadm. It refuses "all" together with other names, and the steps on hosts add some. */
export function namedPreflightErrors(names: string[]): string[] {
    return names.filter((name) => !isAll(name));
}

/** Warns about "all". It is no mistake, because clusters of version 0.1.0 can have it. */
export function preflightWarnings(config: CompleteClusterConfig): string[] {
    const sections = [
        { path: "cluster.kubeadm", names: config.kubeadm.ignorePreflightErrors },
        ...placedNodes(config).map(({ path, node }) => ({
            path: `${path}.kubeadm.nodeRegistration`,
            names: node.kubeadm.nodeRegistration.ignorePreflightErrors,
        })),
    ];
    return sections
        .filter(({ names }) => names?.some(isAll))
        .map(({ path }) => `${path}.ignorePreflightErrors: "all" has no effect; name each error, such as NumCPU`);
}

function isAll(name: string): boolean {
    return name.toLowerCase() === "all";
}
