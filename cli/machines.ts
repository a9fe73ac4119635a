import type { ClusterStatus, HostStatus } from "../components/hostReport/clusterStatus";
import { type Finding, type Level, worstOf } from "./findings";

export interface Machine {
    host: HostStatus;
    /** The load balancer on this master. */
    balancer?: HostStatus;
    /** Of the worst finding in any of its roles. */
    level: Level | "green";
}

/** A master and the load balancer on it are two hosts of the status, but one machine. */
export function machinesOf({ hosts }: ClusterStatus, problems: Map<string, Finding[]>): Machine[] {
    const balancers = new Map(hosts.flatMap((host) => (host.master ? [[host.master, host] as const] : [])));
    return hosts
        .filter(({ master }) => !master)
        .map((host) => {
            const balancer = balancers.get(host.name);
            const findings = [host, balancer].flatMap((one) => (one && problems.get(one.name)) ?? []);
            return { host, balancer, level: worstOf(findings) };
        });
}

/** Leaves out the findings of a load balancer that its master has, too, such as a full disk. */
export function oncePerMachine({ hosts }: ClusterStatus, problems: Map<string, Finding[]>): Map<string, Finding[]> {
    const shown = new Map(problems);
    for (const { name, master } of hosts) {
        const ofMaster = master && problems.get(master);
        if (ofMaster) {
            const isOwn = ({ words, advice }: Finding): boolean =>
                !ofMaster.some((one) => one.words === words && one.advice === advice);
            shown.set(name, problems.get(name)?.filter(isOwn) ?? []);
        }
    }
    return shown;
}
