import type { ClusterPlan, LostHostPlan } from "../../config/clusterPlan";
import { kinds, stepResource } from "../pulumi/resourceNames";
import { deletesOn } from "../pulumi/steps";
import type { PreviousCluster } from "./previousCluster";

/**
 * Finds the lost hosts that must be removed once more. The step that removes a host runs once, and Pulumi deletes it only after a
 * successful run without `lost: true`. If that run fails, the host may be back in the cluster, while the step still counts as done.
 * @returns for each such host, the number that gives the step a new name
 */
export function repeatedRemovals({ lost }: ClusterPlan, previous: PreviousCluster): Record<string, number> {
    const { attempt, removals } = previous.changes;
    return Object.fromEntries(
        lost.flatMap((host) => {
            const number = hasReturned(host, previous) ? attempt : removals?.[host.name];
            return number ? [[host.name, number]] : [];
        }),
    );
}

/** A run with `lost: true` takes the commands from the host's steps, and only one without it gives them back. */
function hasReturned({ name, role }: LostHostPlan, { outputs }: PreviousCluster): boolean {
    const wasRemoved = kinds.removal.some((step) => outputs.has(stepResource(name, step)));
    return wasRemoved && deletesOn(role).some((step) => outputs.get(stepResource(name, step))?.delete);
}
