import type { LostHostPlan } from "../../config/clusterPlan";
import { mayHaveStaleDeletes } from "../migrations/2-steps";
import { revealed } from "../pulumi/markedSecrets";
import { kinds, stepResource } from "../pulumi/resourceNames";
import { deletesOn } from "../pulumi/steps";
import type { PreviousCluster } from "./previousCluster";

/**
 * Counts how often the removal of a lost host has had to be repeated, including this run. The step that removes a host runs once,
 * and Pulumi deletes it only after a successful run without `lost: true`. If that run fails, the host may be back in the cluster,
 * while the step still counts as done.
 */
export function repeatedRemovals(host: LostHostPlan, previous: PreviousCluster): number {
    const saved = revealed(previous.outputs.get(`${host.name}-removals`)?.input);
    return Number(saved ?? 0) + Number(hasReturned(host, previous));
}

/** A run with `lost: true` takes the `delete` commands from the host's steps, and only a run without it gives them back. */
function hasReturned({ name, role }: LostHostPlan, { outputs, changes }: PreviousCluster): boolean {
    const wasRemoved = kinds.removal.some((step) => outputs.has(stepResource(name, step)));
    const hasDeletes = deletesOn(role).some((step) => outputs.get(stepResource(name, step))?.delete);
    return wasRemoved && hasDeletes && !mayHaveStaleDeletes(changes);
}
