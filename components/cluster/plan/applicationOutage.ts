import type { ClusterPlan } from "../../../config/clusterPlan";
import { mastersForPods, nodesForPods } from "../../../config/pools";
import type { DueRollouts } from "../../workloads/rolloutWaits";

/**
 * Warns if the run drains a master whose pods have no other node to go to.
 * @param serving whether a node runs from the start. The others join or return only after the masters' upgrade
 */
export function applicationOutages(
    plan: ClusterPlan,
    { upgrade, maintenance }: DueRollouts,
    serving: (name: string) => boolean,
): string[] {
    const open = nodesForPods(plan).flatMap(({ name, drained }) => (drained ? [] : name));
    const isAlone = (name: string, nodes: string[]): boolean => nodes.length === 1 && nodes[0] === name;
    return mastersForPods(plan).flatMap(({ name }) =>
        (upgrade.nodes.includes(name) && isAlone(name, open.filter(serving))) ||
        (maintenance.nodes.includes(name) && isAlone(name, open))
            ? `${name} is the only node for pods during its turn, so applications are down from its drain until it is back. If the cluster has other nodes, a workload with several replicas stops the run. So does a PodDisruptionBudget that allows no outage, unless you set drain.onTimeout: delete`
            : [],
    );
}
