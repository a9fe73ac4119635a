import { isIPv4 } from "node:net";
import { planCluster } from "../../config/clusterPlan";
import type { ClusterConfig } from "../../config/schema/cluster";
import { hostAndPortOf, splitHostAndPort } from "../../config/schema/formats";
import type { Host } from "./configuration";

/**
 * Warns if the cluster's endpoint is an address that the load balancer does not have itself. Only the user knows whether
 * that address lasts, and whether the nodes reach the private one.
 */
export function natWarnings(hosts: Host[], config: ClusterConfig): string[] {
    const { endpoint } = planCluster(config);
    const { host, port } = splitHostAndPort(endpoint);
    const own = hosts.find(({ role, target }) => role === "load-balancer" && target.host === host)?.told?.addresses;
    return isIPv4(host) && own?.length && !own.includes(host)
        ? [
              `The load balancer does not have the address ${host} itself, as behind NAT, but all nodes will use it. If it can change, as in a cloud when the machine stops, reserve it, or set 'endpoint: ${hostAndPortOf(own[0], port)}' and 'clientAccess: { endpoint: "${endpoint}" }' before 'pulumi up'`,
          ]
        : [];
}
