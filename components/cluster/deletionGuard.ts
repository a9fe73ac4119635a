import type * as pulumi from "@pulumi/pulumi";
import type { Host } from "../ssh/host";

export interface DeletionGuardArgs {
    cluster: string;
    /** The host that refuses. If it does not answer, the deletion fails as well. */
    on: Host;
    /** All other resources of the cluster. */
    resources: pulumi.Input<pulumi.Resource>[];
    /** Resource that is deleted only with the whole cluster. */
    wholeCluster: pulumi.Resource;
    /** Whether the guard refuses to delete the whole cluster, too. */
    protect: boolean;
}

/**
 * Makes `pulumi destroy --target` fail before it changes a host: to that host, it would look like a removal. The guard depends
 * on everything, so Pulumi deletes it first, and its delete fails. Pulumi skips that only if the whole cluster goes.
 */
export function guardDeletion(
    { cluster, on, resources, wholeCluster, protect }: DeletionGuardArgs,
    opts: pulumi.CustomResourceOptions,
): void {
    on.onDelete(`${cluster}-deletion-guard`, "refuse-deletion", {
        ...opts,
        dependsOn: resources,
        // Pulumi's own `protect` is not enough: without a preview, it still deletes the unprotected resources.
        deletedWith: protect ? undefined : wholeCluster,
        deleteBeforeReplace: true, // otherwise, the old guard's delete would fail in every later run
    });
}
