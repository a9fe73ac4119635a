import type { ClusterStatus, HostStatus } from "./clusterStatus";
import { isLacking, type NodeDifference } from "./nodeDifferences";

/** What the command `repair` can do for a host. */
export interface Repair {
    /** systemd units. */
    starts: string[];
    enables: string[];
    /** Files and kernel settings. */
    restores: string[];
    /** Whether its kubelet gets a new client certificate. */
    renewsCertificate: boolean;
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
    const renewsCertificate =
        (host.kubeletCertificate?.state ?? "valid") !== "valid" && !status.needsRunForCertificates;
    const isBlocked =
        (host.kubeletObstacle && !restoresObstacle(host)) || (hasInvalidCertificate(host) && !renewsCertificate);
    const starts = host.stoppedUnits.filter((unit) => mayStart(host, unit) && !(unit === "kubelet" && isBlocked));
    // A new member would fail for the same reason.
    const isFit = !troubles.some(({ level }) => level === "red") && starts.length === host.stoppedUnits.length;
    const repair: Repair = {
        starts,
        enables: host.disabledUnits,
        restores: host.differences.filter(({ restorable }) => restorable).map(({ setting }) => setting),
        renewsCertificate,
        createsNode: lacksNode(host, status),
        restartsPodNetwork: host.hasFormerPodNetwork ?? host.hasFormerPodRange ?? false,
        givesNode: host.paused ? [] : (node?.details.filter(isLacking) ?? []),
        mayRebuildMember: etcd?.answers === false && isFit && healthyMembers(status).length > 0,
    };
    return Object.values(repair).some((part) => (Array.isArray(part) ? part.length > 0 : part)) ? repair : undefined;
}

/** A service that systemd starts in vain only starts if the repair changes something else, too. */
export function mayStart(host: HostStatus, unit: string): boolean {
    const { failingUnits = [], stoppedUnits, differences } = host;
    return (
        !failingUnits.includes(unit) ||
        stoppedUnits.some((other) => !failingUnits.includes(other)) ||
        differences.some(({ restorable }) => restorable) ||
        (unit === "kubelet" && hasInvalidCertificate(host))
    );
}

/** Whether the file that keeps its kubelet from starting is one that a repair restores. */
export function restoresObstacle({ kubeletObstacle, differences }: HostStatus): boolean {
    return differences.some(({ restorable, setting }) => restorable && kubeletObstacle?.causingFiles.includes(setting));
}

export function hasInvalidCertificate({ kubeletCertificate }: HostStatus): boolean {
    return kubeletCertificate?.state === "expired" || kubeletCertificate?.state === "unreadable";
}

/** Whether a master has listed the Nodes, and this host's is not among them. */
export function lacksNode({ role, node }: HostStatus, { listsNodes }: ClusterStatus): boolean {
    return (role === "master" || role === "worker") && !node && listsNodes;
}

/** The hosts whose etcd members have a leader, and so a quorum. */
export function healthyMembers({ hosts }: ClusterStatus): HostStatus[] {
    return hosts.filter(({ etcd }) => etcd?.answers && etcd.hasLeader);
}
