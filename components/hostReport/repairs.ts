import type { ClusterStatus, HostStatus } from "./clusterStatus";
import { isLacking, type NodeDifference } from "./nodeDifferences";

/** What the command `repair` can do for a host. */
export interface Repair {
    /** systemd units. */
    starts: string[];
    enables: string[];
    /** Files and kernel settings. */
    restores: string[];
    createsNode: boolean;
    restartsPodNetwork: boolean;
    /** What its Node lacks. */
    givesNode: NodeDifference[];
    /** Whether its etcd member does not answer, while the others have a quorum. */
    mayRebuildMember: boolean;
}

/** Undefined if there is nothing to do, or if the host is out of reach. */
export function repairOf(host: HostStatus, status: ClusterStatus): Repair | undefined {
    const { membership, failedAt, node, etcd, troubles = [] } = host;
    if (failedAt || (membership ?? "joined") !== "joined") {
        return undefined;
    }
    // A new member would fail for the same reason.
    const isFit = !troubles.some(({ level }) => level === "red");
    const repair: Repair = {
        starts: host.stoppedUnits,
        enables: host.disabledUnits,
        restores: host.differences.filter(({ restorable }) => restorable).map(({ setting }) => setting),
        createsNode: lacksNode(host, status),
        restartsPodNetwork: host.hasFormerPodNetwork ?? false,
        givesNode: host.paused ? [] : (node?.details.filter(isLacking) ?? []),
        mayRebuildMember: etcd?.answers === false && isFit && healthyMembers(status).length > 0,
    };
    return Object.values(repair).some((part) => (Array.isArray(part) ? part.length > 0 : part)) ? repair : undefined;
}

/** Whether a master has listed the Nodes, and this host's is not among them. */
export function lacksNode({ role, node }: HostStatus, { listsNodes }: ClusterStatus): boolean {
    return (role === "master" || role === "worker") && !node && listsNodes;
}

/** The hosts whose etcd members have a leader, and so a quorum. */
export function healthyMembers({ hosts }: ClusterStatus): HostStatus[] {
    return hosts.filter(({ etcd }) => etcd?.answers && etcd.hasLeader);
}
