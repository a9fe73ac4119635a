import { commandLine } from "../../config/commandLine";
import type { ClusterStatus, HostStatus } from "./clusterStatus";

/** Whether all masters may be dead. If the endpoint works, they are only out of reach from here. */
export function lacksMasters(status: ClusterStatus): boolean {
    const { hosts } = status;
    const hasRun = hosts.some(({ role, membership }) => role === "worker" && membership === "joined");
    const masters = hosts.filter(({ role }) => role === "master");
    // A reinstalled master has nothing of the cluster.
    const isGone = ({ failedAt, membership }: HostStatus): boolean =>
        failedAt === "connection" || (hasRun && membership === "none");
    return !servesApi(status) && masters.some(isOff) && masters.every(isGone);
}

/** While the endpoint works, a member without a leader is only cut off from the others. */
export function lacksQuorum(status: ClusterStatus): boolean {
    const members = memberHosts(status);
    if (servesApi(status) || members.some(({ etcd }) => etcd?.hasLeader)) {
        return false;
    }
    const down = members.filter((host) => isOff(host) || host.etcd?.answers === false);
    const areTooFew = status.endpointReady === false && down.some(isOff) && down.length * 2 >= members.length;
    return areTooFew || members.some(({ etcd }) => etcd?.answers);
}

/** What to do if the hosts that a quorum needs are lost. `recover` itself refuses a master whose data is not the newest. */
export function quorumRecovery(status: ClusterStatus): string {
    const left = memberHosts(status).filter(({ role, etcd }) => role === "master" && etcd);
    const from = left.find(({ etcd }) => etcd?.answers) ?? left.at(0);
    return from
        ? `follow docs/emergencies.md#a-lost-quorum, with '${commandLine("recover", `--stack ${status.stack} --from ${from.name}`)}'`
        : "follow 'Most members are lost' in docs/emergencies.md";
}

export function mastersRecovery({ stack }: ClusterStatus): string {
    return `follow 'All masters are lost' in docs/emergencies.md, with '${commandLine("recover", `--stack ${stack} --all-lost`)}'`;
}

/** None if the user runs etcd: then no master reports a member. */
function memberHosts({ hosts }: ClusterStatus): HostStatus[] {
    const isStacked = hosts.some(({ role, etcd }) => role === "master" && etcd);
    return hosts.filter(({ role }) => role === "etcd" || (isStacked && role === "master"));
}

function servesApi({ hosts, endpointReady }: ClusterStatus): boolean {
    return endpointReady || hosts.some(({ loadBalancer }) => loadBalancer?.forwards);
}

function isOff({ failedAt, sshSymptom }: HostStatus): boolean {
    return failedAt === "connection" && sshSymptom === "unreachable";
}
