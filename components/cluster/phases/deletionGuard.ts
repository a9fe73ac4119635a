import type * as pulumi from "@pulumi/pulumi";
import type { ClusterStepArgs } from "../../nodes/clusterContext";

/**
 * Makes `pulumi destroy --target` fail before it changes a host: to that host, it would look like a removal. The guard depends
 * on everything, so Pulumi deletes it first, and its delete fails, also if its host does not answer. Pulumi skips that only if the
 * whole cluster goes, and has `protect: false`.
 */
export function guardDeletion(
    { plan, on, after }: ClusterStepArgs,
    wholeCluster: pulumi.Resource,
    opts: pulumi.CustomResourceOptions,
): void {
    const options = {
        ...opts,
        dependsOn: after,
        // Pulumi's own `protect` is not enough: without a preview, it still deletes the unprotected resources.
        deletedWith: plan.protect ? undefined : wholeCluster,
        deleteBeforeReplace: true, // otherwise, the old guard's delete would fail in every later run
    };
    on.host.register("deletion-guard", {}, options);
}
