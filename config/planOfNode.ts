import type { ClusterPlan } from "./clusterPlan";
import { merge } from "./defaults/merge";
import type { NodeConfig } from "./schema/cluster";
import { poolOf } from "./schema/pool";

/** Returns the plan with the settings of containerd and kubelet that this node has. */
export function planOfNode(plan: ClusterPlan, node: Pick<NodeConfig, "pool"> = {}): ClusterPlan {
    const { containerd = {}, kubeletConfiguration = {} } = poolOf(plan, node);
    return node.pool
        ? {
              ...plan,
              containerd: merge(plan.containerd, containerd),
              kubeadm: merge(plan.kubeadm, { kubeletConfiguration }) as ClusterPlan["kubeadm"],
          }
        : plan;
}
