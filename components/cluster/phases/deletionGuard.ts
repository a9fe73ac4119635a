import type * as pulumi from "@pulumi/pulumi";
import type { ClusterContext, ClusterStepArgs } from "../../nodes/clusterContext";

/**
 * Makes `pulumi destroy --target` fail before it changes a host: to the program, it looks like a whole destroy. The guard depends
 * on everything, so Pulumi deletes it first, and its delete fails, also if its host does not answer. Pulumi skips that only if the
 * whole cluster goes, and has `protect: false`.
 */
export function guardDeletion(
    { plan, on, after }: ClusterStepArgs,
    { wholeCluster, records }: Pick<ClusterContext, "wholeCluster" | "records">,
    opts: pulumi.CustomResourceOptions,
): void {
    const options = {
        ...opts,
        dependsOn: after,
        hooks: records.hooks, // so a program without the cluster stops here, too
        // Pulumi's own `protect` is not enough: without a preview, it still deletes the unprotected resources.
        deletedWith: plan.protect ? undefined : wholeCluster,
        deleteBeforeReplace: true, // otherwise, the old guard's delete would fail in every later run
    };
    on.host.register("deletion-guard", {}, options);
}
