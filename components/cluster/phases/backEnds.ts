import type { ClusterPlan } from "../../../config/clusterPlan";
import { forwardedNodes } from "../../../config/forwarding";
import type { LoadBalancers } from "../../loadBalancer/loadBalancers";
import type { JoiningMaster } from "../../nodes/joiningMaster";
import type { Rollout } from "../../nodes/rollout";
import type { Worker } from "../../nodes/worker";
import type { HostStep } from "../../ssh/hostStep";

/**
 * Makes the nodes backends after they have joined: until then, a wrong address may be a node of another cluster. A backend with
 * `drained: true` is drained after the load balancers know that.
 */
export function setBackEndsAndDrain(
    plan: ClusterPlan,
    balancers: LoadBalancers,
    masters: JoiningMaster[],
    joined: Rollout<JoiningMaster | Worker>,
): HostStep[] {
    const forwarded = forwardedNodes(plan);
    const backEnds = new Set([...forwarded, ...masters.map(({ config }) => config.name)]);
    const joins = joined.map(({ config }, join) => (backEnds.has(config.name) ? [join] : []));
    const balanced = balancers.setBackEnds(masters, joins.flat());
    joined.map((node, join) => node.drainIfConfigured([join, ...(forwarded.has(node.config.name) ? balanced : [])]));
    return balanced;
}
