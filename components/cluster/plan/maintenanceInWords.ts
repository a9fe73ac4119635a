import type { ClusterPlan } from "../../../config/clusterPlan";
import type { MaintenanceConfig } from "../../../config/schema/maintenance";
import { isDue, type Progress } from "../maintenanceProgress";
import { someNames } from "../someNames";
import { maintenanceOrder } from "./maintenanceOrder";

export interface MaintenanceWords {
    /** What the round does, and in which order. */
    round: string;
    /** The outages that it can cause. */
    warnings: string[];
}

/** Describes the round of this run; undefined if no host has a turn. */
export function maintenanceInWords(
    plan: ClusterPlan,
    { generation, packages, reboot }: MaintenanceConfig,
    progress: Progress,
): MaintenanceWords | undefined {
    const groups = maintenanceOrder(plan)
        .map(({ hosts, size }) => ({ size, hosts: hosts.filter((host) => isDue(host, generation, progress)) }))
        .filter(({ hosts }) => hosts.length > 0);
    if (groups.length === 0) {
        return undefined;
    }
    const turns = groups.map(({ hosts, size }) => {
        const pace = hosts.length > 1 ? ` (${size > 1 ? size : "one"} at a time)` : "";
        return `${someNames(hosts.map(({ name }) => name))}${pace}`;
    });
    const patches = packages === "upgrade" ? "upgrades the packages of hosts, and " : "";
    const reboots = reboot === "always" ? "reboots each host" : "reboots each host that needs it";
    const due = groups.flatMap(({ hosts }) => hosts);
    const memberRole = { stacked: "master", external: "etcd", existing: undefined }[plan.etcd.topology];
    const members = memberRole === "etcd" ? plan.etcdHosts : plan.masters;
    const outages = [
        due.some(({ loadBalancer }) => loadBalancer) && outageOfLoadBalancers(plan),
        due.some(({ role }) => role === "master") &&
            plan.masters.length === 1 &&
            `${plan.masters[0].name} is the only master: the API is down while it reboots`,
        due.some(({ role }) => role === memberRole) &&
            members.length < 3 &&
            (memberRole === "etcd" || members.length > 1) &&
            "etcd has fewer than three members: the API is down while one of them reboots",
    ];
    return {
        round: `Maintenance round ${generation} ${patches}${reboots}: ${turns.join("; then ")}.`,
        warnings: outages.filter(Boolean).map((words) => `${words}. Pods on other hosts continue to run.`),
    };
}

function outageOfLoadBalancers({ loadBalancers, virtualIp }: ClusterPlan): string | undefined {
    if (loadBalancers.length === 1) {
        return `${loadBalancers[0].name} is the only load balancer: the API is unreachable while it reboots or restarts nginx`;
    }
    return virtualIp
        ? undefined
        : "The load balancers have no virtualIp: while one reboots, the API is unreachable for clients that try no other";
}
