import type { ClusterPlan } from "../../../config/clusterPlan";
import { activeWorkers, pausedWorkers } from "../../../config/pools";
import type { LoadBalancerConfig } from "../../../config/schema/cluster";
import { type SshEndpoint, sshEndpoints } from "../../../config/ssh/sshEndpoint";
import type { Role } from "../../hostFiles/hostSettings";
import type { MaintainedHost } from "../../hostFiles/maintenanceSettings";
import { byName } from "../../nodes/byName";
import { batchSize } from "./upgradeOrder";

/** Hosts that take their turns in the order of their names, `size` at a time. */
export interface Group {
    hosts: MaintainedHost[];
    size: number;
}

/**
 * The order of a round. Each machine has one turn: a load balancer on a node has that of the node. The other load balancers
 * come last, so that no drain depends on one that is down.
 */
export function maintenanceOrder(plan: ClusterPlan): Group[] {
    const { etcdHosts, masters, loadBalancers, upgrade } = plan;
    const workers = activeWorkers(plan);
    const endpoints = sshEndpoints(plan);
    const placed = (hosts: { name: string }[], role: Role): MaintainedHost[] =>
        byName(hosts.map((config) => ({ config }))).map(({ config: { name } }) => ({
            name,
            role,
            loadBalancer: loadBalancers.find((one) => isOn(one, name, endpoints)),
        }));
    const [ofEtcd, ofMasters, ofWorkers] = [
        placed(etcdHosts, "etcd"),
        placed(masters, "master"),
        placed(workers, "worker"),
    ];
    const shared = [...ofEtcd, ...ofMasters, ...ofWorkers].flatMap(({ loadBalancer }) => loadBalancer ?? []);
    // The turn of a load balancer would reboot a paused worker on its machine.
    const isPaused = (one: LoadBalancerConfig): boolean =>
        pausedWorkers(plan).some(({ name }) => isOn(one, name, endpoints));
    const dedicated = loadBalancers.filter((one) => !shared.includes(one) && !isPaused(one));
    return [
        { hosts: ofEtcd, size: 1 },
        { hosts: ofMasters, size: 1 },
        { hosts: ofWorkers.filter(({ loadBalancer }) => !loadBalancer), size: batchSize(upgrade, workers.length) },
        { hosts: ofWorkers.filter(({ loadBalancer }) => loadBalancer), size: 1 },
        { hosts: placed(dedicated, "load-balancer"), size: 1 },
    ].filter(({ hosts }) => hosts.length > 0);
}

/** Different machines can have one address, with different ports or behind different bastions. */
function isOn(balancer: LoadBalancerConfig, name: string, endpoints: Map<string, SshEndpoint>): boolean {
    const [one, other] = [balancer.name, name].map((host) => endpoints.get(host) as SshEndpoint);
    return one.host === other.host && one.port === other.port && one.bastion?.host === other.bastion?.host;
}
