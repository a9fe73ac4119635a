import type { ClusterPlan } from "../../../config/clusterPlan";
import { forwardedNodes } from "../../../config/forwarding";
import type { LoadBalancers } from "../../loadBalancer/loadBalancers";
import type { JoiningMaster } from "../../nodes/joiningMaster";
import type { Rollout } from "../../nodes/rollout";
import type { Worker } from "../../nodes/worker";
import type { HostStep } from "../../ssh/hostStep";

/** Makes the nodes backends after they have joined: until then, a wrong address may be a node of another cluster. */
export function setBackEnds(
    plan: ClusterPlan,
    balancers: LoadBalancers,
    masters: JoiningMaster[],
    joined: Rollout<JoiningMaster | Worker>,
): HostStep[] {
    const backEnds = new Set([...forwardedNodes(plan), ...masters.map(({ config }) => config.name)]);
    const joins = joined.map(({ config }, join) => (backEnds.has(config.name) ? [join] : []));
    return balancers.setBackEnds(masters, joins.flat());
}

/** Drains the nodes with `drained: true`. A backend of `forward` is drained after the load balancers know that. */
export function drainConfiguredNodes(
    plan: ClusterPlan,
    joined: Rollout<JoiningMaster | Worker>,
    balanced: HostStep[],
): void {
    const forwarded = forwardedNodes(plan);
    joined.map((node, join) => node.drainIfConfigured([join, ...(forwarded.has(node.config.name) ? balanced : [])]));
}
