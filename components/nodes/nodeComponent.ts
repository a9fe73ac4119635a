import * as pulumi from "@pulumi/pulumi";
import { followRename } from "../pulumi/followRename";
import { workerType } from "../pulumi/nodeTypes";
import { stepTypes } from "../pulumi/pluginTypes";

/** Groups the resources of one host. */
export class NodeComponent extends pulumi.ComponentResource {
    /** @param type one of components/pulumi/nodeTypes.ts */
    constructor(type: string, name: string, opts: pulumi.ComponentResourceOptions) {
        const transformations = type === workerType ? [stepsMovedFrom(opts.parent?.urn)] : [];
        super(type, name, {}, pulumi.mergeOptions(opts, { transformations }));
        this.registerOutputs({});
    }
}

/**
 * States before version 0.3.0 can have a worker's steps directly below the cluster. Without aliases, the worker would leave.
 * @param parent a URN: if an alias has the resource, the SDK searches all its fields, and so all workers, again and again
 */
function stepsMovedFrom(parent: pulumi.Output<pulumi.URN> | undefined): pulumi.ResourceTransformation {
    return (args) => {
        if (!stepTypes.includes(args.type)) {
            return undefined;
        }
        const { props, opts } = followRename(args) ?? args;
        const moved = [{}, ...((opts.aliases ?? []) as pulumi.Alias[])].map((alias) => ({ ...alias, parent }));
        return { props, opts: { ...opts, aliases: [...(args.opts.aliases ?? []), ...moved] } };
    };
}
