import type { ClusterPlan } from "../../config/clusterPlan";
import type { LoadBalancerConfig } from "../../config/schema/cluster";
import { hostAndPortOf } from "../../config/schema/formats";
import type { MaintenanceConfig } from "../../config/schema/maintenance";
import { nodeAddress } from "../../config/schema/nodeAddress";
import type { DeliveredFile } from "./delivery";
import { type Role, shellSettings } from "./hostSettings";

/** A machine in a round of maintenance. */
export interface MaintainedHost {
    name: string;
    /** "load-balancer" only if it has no other role. */
    role: Role;
    loadBalancer?: LoadBalancerConfig;
}

/** Settings of the steps `patch` and `resume`, as shell variables. */
export function maintenanceSettings(
    { role, loadBalancer }: MaintainedHost,
    { packages, reboot }: MaintenanceConfig,
    { loadBalancers, virtualIp }: ClusterPlan,
): DeliveredFile {
    const others = loadBalancer ? loadBalancers.filter((other) => other !== loadBalancer) : [];
    const addresses = others.map((other) => hostAndPortOf(nodeAddress(other) ?? other.host, other.port));
    const settings = {
        HOST_SETTINGS: role === "load-balancer" ? "load-balancer.conf" : "host.conf",
        OS_PACKAGES: packages,
        REBOOT: reboot,
        LOAD_BALANCER_PORT: loadBalancer ? String(loadBalancer.port) : "",
        OTHER_LOAD_BALANCERS: addresses.sort().join(" "),
        VIRTUAL_IP: (loadBalancer && virtualIp?.address) ?? "",
    };
    return { path: "/run/kubeadm-ha/maintenance.conf", mode: "0644", content: shellSettings(settings) };
}

/** The arguments of a step with which a host joins: the present generation. The host then skips that round. */
export function joinArguments({ maintenance }: ClusterPlan): number[] {
    return maintenance?.generation ? [maintenance.generation] : [];
}
