import type { ClusterPlan } from "../../../config/clusterPlan";
import { taintsOf } from "../../../config/pools";
import type { NodeConfig } from "../../../config/schema/cluster";
import { allowsPods } from "../../../config/schema/pool";
import { addedNodes, type PreviousCluster } from "../previousCluster";
import { someNames } from "../someNames";

/**
 * Warns if masters that took pods are replaced by ones that take none: an entry without `taints` gets kubeadm's taint. A master
 * that an earlier run has marked lost counts, too.
 */
export function successorWarnings(plan: ClusterPlan, previous: PreviousCluster): string[] {
    const { applied } = previous;
    const former = applied?.config.masters.slice(0, applied.masterCount) ?? [];
    const leaving = former.filter((one) => takesPods(one) && !plan.masters.some(({ name }) => name === one.name));
    const added = addedNodes(plan, previous);
    const successors = plan.masters.filter(({ name }) => added.includes(name));
    const tainted = successors.filter((one) => !takesPods(one));
    if (tainted.length === 0 || successors.length - tainted.length >= leaving.length) {
        return [];
    }
    const [these, those] = [tainted, leaving].map((masters) => someNames(masters.map(({ name }) => name)));
    return [
        `${these} will take no pods without a toleration, although ${those} did, so the cluster has less room for pods. To keep that room, give ${these} 'taints: []'`,
    ];
}

function takesPods(master: Pick<NodeConfig, "taints">): boolean {
    return allowsPods(taintsOf({}, master, "master"));
}
