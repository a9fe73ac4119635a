/** The resources of a host are called CLUSTER-HOST-KIND. The names are part of URNs: never change them. */
export const kinds = {
    /** Deleting one removes the host from the cluster. Only old states have "leave". */
    membership: ["host", "join", "node", "leave", "reset", "join-etcd", "leave-etcd"],
    /** Creating one lets another host remove this one. */
    removal: ["forget", "revoke"],
    /** States before version 0.3.0 can have these steps of a worker directly below the cluster. */
    ofWorker: ["host", "join", "node", "hold", "leave-hold", "drain", "drain-hold", "containerd"],
    /** Steps of a node or an etcd member that are not in its component. */
    outside: ["store-snapshots", "store-snapshots-hold", "etcd-endpoints"],
    ofLoadBalancer: ["install-load-balancer", "first-back-end", "departures", "back-ends"],
    /** These have an address in their name, too: "peer-192.0.2.8-hold". */
    ofAddress: ["peer", "peer-hold", "virtual-ip", "virtual-ip-hold"],
    /** A host's turn in a round of `maintenance.generation`. */
    ofMaintenance: ["patch", "resume"],
    ofMachine: ["machine", "check-machine"],
    /** Of a worker with a new disk. These have a number in their name, too: "rejoin-2". */
    ofRebuild: ["forget-former", "rejoin"],
    others: ["prepare", "stage", "check-join", "check-etcd", "maintain-etcd", "revoke-again", "inspect", "state"],
} as const;

export type Kind = (typeof kinds)[keyof typeof kinds][number];

/** Ends of the names of the resources that `runner: command` adds to a step (components/ssh/commandRunner.ts). */
export const attemptSuffix = "-attempt";
export const undoSuffix = "-undo";

export function resourceName(cluster: string, host: string, kind: string): string {
    return `${cluster}-${host}-${kind}`;
}

/**
 * Returns the kind of a host's resource. An attempt or an undo has the kind of its step.
 * @param node CLUSTER-HOST. Both can have dashes, so the end of a name is not enough: "check-join" ends in "join"
 * @param among default: all kinds
 */
export function kindOf(
    name: string,
    node: string,
    among: readonly Kind[] = Object.values(kinds).flat(),
): Kind | undefined {
    const found = name
        .slice(node.length + 1)
        .replace(new RegExp(`(${attemptSuffix}|${undoSuffix})$`), "")
        .replace(/^(forget-former|rejoin)-\d+$/, "$1")
        .replace(/^(peer|virtual-ip)-.+?(-hold)?$/, "$1$2");
    return name.startsWith(`${node}-`) ? among.find((kind) => kind === found) : undefined;
}

const belowCluster = new RegExp(`^(.+?)-(?:(${kinds.ofWorker.join("|")})|${kinds.outside.join("|")})$`);

/** Returns CLUSTER-HOST if this step directly below the cluster belongs to a worker. */
export function workerOf(name: string): string | undefined {
    const [, node, ofWorker] = belowCluster.exec(name) ?? [];
    return ofWorker && node;
}
