import { nodesForPods } from "./pools";
import type { CompleteClusterConfig, ForwardConfig, NodeConfig } from "./schema/cluster";

/** Has only the nodes in use, with the settings of their pools. */
type Cluster = Pick<CompleteClusterConfig, "forward" | "masters" | "workers">;

/** The ports of `forward`, in ascending order. */
export function forwardedPorts({ forward = [] }: Pick<Cluster, "forward">): number[] {
    return forward.map(({ port }) => port).sort((one, other) => one - other);
}

/** The backends of a port: the workers of its pool, or else the nodes that take pods without a toleration. */
export function nodesBehind({ pool }: ForwardConfig, cluster: Cluster): NodeConfig[] {
    return pool ? cluster.workers.filter((worker) => worker.pool === pool) : nodesForPods(cluster);
}

/** The names of the nodes that are a backend of any port. */
export function forwardedNodes(cluster: Cluster): Set<string> {
    return new Set(cluster.forward?.flatMap((entry) => nodesBehind(entry, cluster).map(({ name }) => name)));
}

export function forwardWarnings(cluster: Cluster): string[] {
    return (cluster.forward ?? []).flatMap((entry, index) => {
        const cause = entry.pool
            ? `no worker is in the pool ${entry.pool}; add one`
            : "all nodes have taints; add a worker, set 'taints: []' on the masters, or name a pool";
        const words = `cluster.forward[${index}]: port ${entry.port} has no backend, because ${cause}`;
        return nodesBehind(entry, cluster).length > 0 ? [] : [words];
    });
}
