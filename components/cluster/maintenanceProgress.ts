import type { MaintainedHost } from "../hostFiles/maintenanceSettings";
import type { HostStepName, Role } from "../pulumi/steps";

/** What the state knows of the rounds before this run. */
export interface Progress {
    /** The stdout of the cluster's commands, by their names without the cluster's: "m1-resume". */
    reports: Map<string, string>;
    /** The generations that `recover --state` has found on the hosts, while the state does not have their steps yet. */
    recovered?: Record<string, number>;
}

/** The step after which a host is in use, and the one before that reports the generation that it has joined with. */
const joins: Record<Role, [inUse: HostStepName, reports: HostStepName]> = {
    master: ["join", "join"],
    worker: ["join", "join"],
    etcd: ["join-etcd", "join-etcd"],
    "load-balancer": ["back-ends", "first-back-end"],
};

/** Whether a host has its turn in this run, as far as the state tells. The host's own markers decide. */
export function isDue({ name, role }: MaintainedHost, generation: number, { reports, recovered }: Progress): boolean {
    const [inUse, joined, resumed] = [...joins[role], "resume"].map((step) => reports.get(`${name}-${step}`));
    const last = Number(/^(\d+) (patched|joined)$/m.exec(resumed ?? joined ?? "")?.[1] ?? recovered?.[name] ?? 0);
    return (inUse ?? recovered?.[name]) !== undefined && last < generation;
}

/** The last round in which a host was patched; 0 if there was none. @param report of hosts/steps/resume.sh */
export function patchedIn(report = ""): number {
    return Number(/^(\d+) patched$/m.exec(report)?.[1] ?? 0);
}

/**
 * The generation for `upgrade.before`: that of this run's round, or else the one that it has last run for. So it stays the
 * same after the run, and if the round is taken back. 0 if there is none.
 */
export function latestRound(hosts: MaintainedHost[], generation: number, progress: Progress): number {
    const last = Number(progress.reports.get("maintenance-before") ?? 0);
    return Math.max(last, hosts.some((host) => isDue(host, generation, progress)) ? generation : 0);
}
