import type { ClusterPlan } from "../../config/clusterPlan";
import { splitHostAndPort } from "../../config/schema/formats";
import { isKnownAs } from "../../config/schema/nodeAddress";

/**
 * Says which single failure would still stop an adopted cluster.
 * @param endpointAddresses as a master resolves the endpoint
 */
export function availabilityWarnings(plan: ClusterPlan, endpointAddresses: string[]): string[] {
    const { masters, endpoint, loadBalancers } = plan;
    const targets = [splitHostAndPort(endpoint).host, ...endpointAddresses];
    const behind = masters.filter((master) => targets.some((target) => isKnownAs(master, target)));
    const reasons = [
        masters.length < 3 && "It has fewer than three masters: add more.",
        loadBalancers.length === 0 &&
            behind.length === 1 &&
            `Its endpoint ${endpoint} leads only to ${behind[0].name}: replace the setting endpoint by virtualIp or loadBalancers.`,
        loadBalancers.length === 1 && "It has a single load balancer: use two with a virtualIp.",
    ].filter(Boolean);
    return reasons.length > 0 ? [`The cluster is not yet highly available. ${reasons.join(" ")}`] : [];
}
