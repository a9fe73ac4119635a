import { someNames } from "../components/cluster/someNames";
import {
    type ClusterStatus,
    type EtcdStatus,
    type HostStatus,
    networkParts,
} from "../components/hostReport/clusterStatus";
import type { NetworkPart } from "../components/hostReport/podNetwork";
import { failedAtInWords } from "../components/ssh/failure";
import { commandLine } from "../config/commandLine";
import { endOfSupportInWords } from "../config/endOfSupport";
import type { Finding } from "./findings";
import { findingsInWords } from "./findings";
import { type Machine, machinesOf, oncePerMachine } from "./machines";
import { table } from "./table";

export const titles = ["host", "", "role", "state", "version", "etcd", "certificates"];
export const systemTitles = ["hosts", "system", "kernel", "containerd", "reboot"];

/** Renders one screen: the cluster, tables of its machines, then the problems. Healthy workers share one line. */
export function inWords(status: ClusterStatus, problems: Map<string, Finding[]>): string {
    const machines = machinesOf(status, problems);
    const isCalm = ({ host, level }: Machine): boolean => host.role === "worker" && !host.paused && level === "green";
    const calm = machines.filter(isCalm);
    const single = calm.length > 1 ? machines.filter((machine) => !isCalm(machine)) : machines;
    const rows = single.map((machine) => machineRow(machine));
    if (single !== machines) {
        rows.push(machineRow(calm[0], `${calm[0].host.name} … ${calm.at(-1)?.host.name} (${calm.length})`));
    }
    const systems = systemRows(machines);
    return [
        headingOf(status),
        ...supportLines(status),
        ...networkLines(status),
        ...portLines(status),
        ...renewalLines(status),
        "",
        table(titles, rows),
        ...(systems.length > 0 ? ["", table(systemTitles, systems)] : []),
        ...(problems.size > 0 ? ["", ...findingsInWords(oncePerMachine(status, problems))] : []),
    ]
        .join("\n")
        .trimEnd();
}

/** Describes the cluster in one line. */
export function headingOf(status: ClusterStatus): string {
    const { stack, kubernetesVersion, endpoint, endpointReady, casEnd, lastSnapshot } = status;
    const answer = endpointReady === undefined ? "" : endpointReady ? ", ready" : ", not ready";
    const cas = casEnd ? `, CAs until ${dateOf(casEnd)}` : "";
    const snapshot = lastSnapshot ? `, last snapshot ${lastSnapshot.slice(0, 16).replace("T", " ")} UTC` : "";
    return `Stack ${stack}: Kubernetes ${kubernetesVersion}, endpoint ${endpoint}${answer}${cas}${snapshot}`;
}

export function supportLines({ endOfSupport }: ClusterStatus): string[] {
    return endOfSupport ? [endOfSupportInWords(endOfSupport)] : [];
}

/** Describes the pod network, if it is known. Its pods are ready even if a firewall drops their traffic. */
export function networkLines(status: ClusterStatus): string[] {
    const parts = networkParts(status).map((part) => `${part.name} ${partInWords(part)}`);
    const verify = commandLine("verify", `--stack ${status.stack}`);
    return parts.length > 0
        ? [`Pod network: ${parts.join(", ")}`, `Traffic between nodes: not tested, run '${verify}'`]
        : [];
}

/** Names the working backends of each port of `forward`, as the load balancer with the virtual IP address sees them. */
export function portLines({ hosts }: ClusterStatus): string[] {
    const balancers = hosts.flatMap(({ loadBalancer }) => (loadBalancer?.ports ? loadBalancer : []));
    const { ports = [] } = balancers.find(({ hasVirtualIp }) => hasVirtualIp) ?? balancers[0] ?? {};
    return ports.map(({ port, active, standby }) => {
        const nodes = [...active, ...standby.map((name) => `${name} (standby)`)];
        return `Port ${port}: ${someNames(nodes) || "no working backend"}`;
    });
}

/** Names the last day for a run, if some hosts cannot renew their certificates themselves. */
function renewalLines({ hosts, needsRunForCertificates }: ClusterStatus): string[] {
    const waiting = hosts.filter(
        ({ role, certificatesEnd }) => certificatesEnd && (role === "etcd" || needsRunForCertificates),
    );
    const [end] = waiting.map(({ certificatesEnd }) => certificatesEnd).sort();
    const names = someNames(waiting.map(({ name }) => name));
    return end ? [`Certificates of ${names}: run 'pulumi up' before ${dateOf(end)}`] : [];
}

export function partInWords({ state, ready, desired }: NetworkPart): string {
    return state === "installed" ? `${ready} of ${desired} ready` : state;
}

/** Cells of a table for a machine. */
export function machineRow({ host, balancer, level }: Machine, title = host.name): string[] {
    const { node, etcd, certificatesEnd, paused } = host;
    const roles = balancer ? [host, balancer] : [host];
    const hasVirtualIp = roles.some(({ loadBalancer }) => loadBalancer?.hasVirtualIp);
    return [
        title,
        level,
        roles.map(({ role }) => role.replace("-", " ")).join(", "),
        [...new Set(roles.map(stateOf)), hasVirtualIp && "has the virtual IP address", paused && "paused"]
            .filter(Boolean)
            .join(", "),
        node?.version ?? "",
        etcd ? etcdInWords(etcd) : "",
        certificatesEnd ? `until ${dateOf(certificatesEnd)}` : "",
    ];
}

/** Machines with the same software share a row, so one that differs stands out. */
export function systemRows(machines: Machine[]): string[][] {
    const cellsOf = ({ system = "", kernel = "", containerd = "", reboot }: HostStatus): string[] => [
        system,
        kernel,
        containerd,
        reboot ? "pending" : "",
    ];
    const hosts = machines.map(({ host }) => host).filter(({ kernel }) => kernel);
    const groups = Map.groupBy(hosts, (host) => cellsOf(host).join("\t")).values();
    return [...groups].map((same) => [someNames(same.map(({ name }) => name)), ...cellsOf(same[0])]);
}

function etcdInWords({ answers, hasLeader, isLeader, size }: EtcdStatus): string {
    if (!answers) {
        return "does not answer";
    }
    return hasLeader ? `${isLeader ? "leader" : "member"}, ${Math.ceil(size / 1024 ** 2)} MiB` : "no leader";
}

/** The state of a host in a few words. */
export function stateOf({ failedAt, role, loadBalancer, node, membership }: HostStatus): string {
    if (failedAt) {
        return failedAtInWords(failedAt);
    }
    if (membership === "none") {
        return role === "load-balancer" ? "not installed" : "not joined";
    }
    if (loadBalancer) {
        const up = loadBalancer.backends.length - loadBalancer.down.length;
        return `forwards to ${up} of ${loadBalancer.backends.length} masters`;
    }
    if (node) {
        return `${node.conditions.includes("Ready") ? "Ready" : "NotReady"}${node.cordoned ? ", cordoned" : ""}`;
    }
    return membership !== "joined" ? "not joined" : role === "etcd" ? "runs" : "joined";
}

const dateOf = (time: string) => time.slice(0, 10);
