import { commandLine } from "../../config/commandLine";
import { type ListedSnapshots, type Snapshot, snapshotsInWords } from "../snapshots";
import type { ClusterInState, HostInState } from "../stack/clusterInState";
import { refuseTroubled } from "./notLost";

/** What each host does in a restore. */
export interface RestorePlan {
    snapshot: Snapshot;
    /** Its etcd member continues alone, with the data of the snapshot. */
    member: HostInState;
    /** Its control plane continues alone. With stacked etcd, this is the same host. */
    master: HostInState;
    /** The other masters and members of etcd join again. */
    others: HostInState[];
    /** Names of those that do not answer, and cannot be reset. */
    unreachable: string[];
}

/** All masters and hosts of etcd members, each once. */
export function controlPlaneOf({ masters, etcdHosts }: ClusterInState): HostInState[] {
    return [...new Set([...etcdHosts, ...masters])];
}

/**
 * @param listed the snapshots, and the hosts of the control plane that do not answer
 * @param from name of the host that restores it. Default: the one whose copy holds most, or else one that can fetch it from S3
 * @throws Error if this is not possible
 */
export function planRestore(
    cluster: ClusterInState,
    listed: ListedSnapshots,
    name: string,
    from?: string,
): RestorePlan {
    refuseTroubled(
        [...listed.failedAt].map(([host, failedAt]) => [host, { failed: listed.silent.get(host) as string, failedAt }]),
    );
    const answering = (hosts: HostInState[]) => hosts.filter((host) => !listed.silent.has(host.name));
    const found = listed.snapshots.filter((one) => one.name === name);
    const able = answering(cluster.etcdHosts).filter((host) => !from || host.name === from);
    const listing = able.find((host) => !listed.unlisted.has(host.name));
    // Hosts have different snapshots of the same name. A host fetches one only if it has none.
    const snapshot =
        found.find((one) => able.some((host) => host.name === one.host)) ?? found.find(({ host }) => !host);
    const member = snapshot?.host ? able.find((host) => host.name === snapshot.host) : snapshot && listing;
    if (!member && !listing && able.length > 0) {
        const reasons = able.map((host) => `${host.name}: ${listed.unlisted.get(host.name)}`).join("\n");
        throw new Error(
            `The snapshot ${name} may be in S3, but the bucket cannot be listed.\n${reasons}\nNothing was changed.`,
        );
    }
    if (!snapshot || !member) {
        throw new Error(`No reachable host of etcd has the snapshot ${name}. There are:\n${snapshotsInWords(listed)}`);
    }
    const masters = answering(cluster.masters);
    const master = cluster.masters.includes(member)
        ? member
        : (masters.find((host) => listed.keepingSettings.includes(host.name)) ?? masters[0]);
    if (!master) {
        throw new Error("No master can be reached. Nothing was changed.");
    }
    const others = controlPlaneOf(cluster).filter((host) => host !== member && host !== master);
    const unreachable = others.filter((host) => listed.silent.has(host.name)).map((host) => host.name);
    refuseOtherQuorum(cluster, unreachable);
    return { snapshot, member, master, others, unreachable };
}

/** Members that cannot be reset could continue as the old cluster. */
function refuseOtherQuorum({ masters, etcdHosts }: ClusterInState, unreachable: string[]): void {
    const members = etcdHosts.map(({ name }) => name).filter((name) => unreachable.includes(name));
    if (members.length > etcdHosts.length / 2) {
        const instead =
            etcdHosts === masters
                ? `first run '${commandLine("recover", "--from HOST")}'`
                : "switch the other hosts of etcd off, too, and see 'All masters are lost' in docs/emergencies.md";
        throw new Error(
            `${members.join(", ")} cannot be reached. They are enough for a quorum, and could continue with the old data.\nSwitch them on. If they are lost, ${instead}.\nNothing was changed.`,
        );
    }
}

/** Describes the restore for the user, who then confirms it. */
export function restoreInWords({ snapshot, member, master, others, unreachable }: RestorePlan): string {
    const names = others.map(({ name }) => name).join(", ");
    const both = [...new Set([member.name, master.name])];
    const steps = [
        `${member.name}: saves the present state as one more snapshot, and prepares the data.`,
        ...(names ? [`${names}: kubeadm reset. The next pulumi up joins them again.`] : []),
        `${both.join(", ")}: ${both.length > 1 ? "continue" : "continues"} the cluster with the data. Until then, the API does not answer. Pods on workers keep running.`,
    ];
    return [
        `Restores the snapshot ${snapshot.name} on ${member.name}, taken at ${snapshot.taken}.`,
        "",
        ...steps.map((step, index) => `${index + 1}. ${step}`),
        "",
        "Lost: all changes in the cluster after that time. Pods that were created later are deleted; controllers create others.",
        ...(snapshot.stale
            ? ["Also lost: the earlier changes that its member had missed, because it had no quorum at that time."]
            : []),
        ...(names ? [`Also lost, after retainDataDays: the snapshots on ${names}.`] : []),
        ...(unreachable.length > 0
            ? [
                  `${unreachable.join(", ")} must not come back with old data: wipe the disk first (docs/emergencies.md#a-lost-quorum).`,
              ]
            : []),
        "",
    ].join("\n");
}
