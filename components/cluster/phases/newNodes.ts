import * as pulumi from "@pulumi/pulumi";
import { hasReadyNode, problemOfNewNodes } from "../../workloads/newNodes";
import { addedNodes, leavingNodes, type PreviousCluster } from "../previousCluster";
import type { Run } from "../run";

/** Seconds in which a new node must become Ready. */
const readyLimits = { beforeRemoval: 300, otherwise: 120 };

/**
 * Waits until the nodes that have joined are Ready. If one is not, that is a warning.
 * @throws RunError instead, if other nodes are to leave
 */
export async function waitForNewNodes({ plan, anyMaster, cluster }: Run, previous: PreviousCluster): Promise<void> {
    const added = addedNodes(plan, previous);
    const leaving = leavingNodes(plan, previous);
    const isLeftToUser = plan.network.cni === "none" || (plan.cloudProvider === "external" && plan.addons.length === 0);
    // A cluster that has had nodes may have got its network from the user since.
    // If no master tells, nodes must not leave for that reason.
    const hasNetwork = async (): Promise<boolean> =>
        previous.joined.size > 0 && hasReadyNode(anyMaster).catch(() => leaving.length > 0);
    if (added.length === 0 || (isLeftToUser && !(await hasNetwork()))) {
        return;
    }
    const seconds = leaving.length > 0 ? readyLimits.beforeRemoval : readyLimits.otherwise;
    const problem = await problemOfNewNodes(anyMaster, added, seconds, cluster);
    if (problem && leaving.length > 0) {
        throw new pulumi.RunError(`${problem} Then run 'pulumi up' again. No node was drained.`);
    }
    if (problem) {
        pulumi.log.warn(problem, cluster);
    }
}
