import * as pulumi from "@pulumi/pulumi";

/**
 * A Stash that an existing stack may lack. With `--target`, the engine does not create it, and refuses each target that depends on
 * it. So a resource that depends on its parent, or on all resources of the cluster, does not depend on this one.
 * Source: Pulumi's pkg/resource/deploy/step_generator.go, validateSteps
 */
export class Bookkeeping extends pulumi.Stash {
    constructor(name: string, args: pulumi.StashArgs, opts: pulumi.CustomResourceOptions) {
        super(name, args, opts);
        // The SDK does not declare this field. From there, it takes the dependencies for a component in `dependsOn`.
        (opts.parent as { __childResources?: Set<pulumi.Resource> } | undefined)?.__childResources?.delete(this);
    }
}
