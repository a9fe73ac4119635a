import type { MaintainedHost } from "../hostFiles/maintenanceSettings";

/** The stdout of a cluster's steps in the state, by their names without the cluster's: "m1-resume". */
export type Reports = Map<string, string>;

/** The step after which a host is in use. */
const joins = { master: "join", worker: "join", etcd: "join-etcd", "load-balancer": "back-ends" };

/** Whether a host has its turn in this run, as far as the state tells. The host's own markers decide. */
export function isDue({ name, role }: MaintainedHost, generation: number, reports: Reports): boolean {
    const last = Number.parseInt(reports.get(`${name}-resume`) || "0", 10);
    return reports.has(`${name}-${joins[role]}`) && last < generation;
}

/** The last round in which a host was patched; 0 if there was none. @param report of hosts/steps/resume.sh */
export function patchedIn(report = ""): number {
    return Number(/^(\d+) patched$/m.exec(report)?.[1] ?? 0);
}

/** The newest round that has reached a node, or does in this run. It stays the same after the run; 0 if there is none. */
export function latestRound(hosts: MaintainedHost[], generation: number, reports: Reports): number {
    const nodes = hosts.filter(({ role }) => role === "master" || role === "worker");
    return nodes.some((node) => isDue(node, generation, reports))
        ? generation
        : Math.max(0, ...nodes.map(({ name }) => patchedIn(reports.get(`${name}-resume`))));
}
