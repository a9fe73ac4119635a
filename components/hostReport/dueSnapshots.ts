import type { ClusterStatus, HostStatus } from "./clusterStatus";

export interface DueSnapshot {
    host: string;
    /** Whether this host puts it into the bucket, if there is one. */
    stores: boolean;
}

/**
 * If one member needs a new snapshot, all that have a quorum take one: a member that has none yet does not know of the need.
 * The first one stores it.
 */
export function dueSnapshots({ hosts }: Pick<ClusterStatus, "hosts">): DueSnapshot[] {
    const members = hosts.filter(({ etcd }) => etcd?.hasLeader);
    return members.some(({ etcd }) => etcd?.needsSnapshot)
        ? members.map(({ name }, index) => ({ host: name, stores: index === 0 }))
        : [];
}

/** The status after these snapshots were taken. */
export function withNewSnapshots(status: ClusterStatus, taken: DueSnapshot[]): ClusterStatus {
    const renewed = (one: HostStatus): HostStatus =>
        one.etcd && taken.some(({ host }) => host === one.name)
            ? {
                  ...one,
                  etcd: { ...one.etcd, needsSnapshot: undefined, snapshotOverdue: undefined, snapshotFailed: false },
              }
            : one;
    return { ...status, hosts: status.hosts.map(renewed) };
}
