import * as pulumi from "@pulumi/pulumi";
import { stepsMovedFrom } from "../migrations/2-workers";
import { workerType } from "../pulumi/nodeTypes";

/** Groups the resources of one host. */
export class NodeComponent extends pulumi.ComponentResource {
    /** @param type one of components/pulumi/nodeTypes.ts */
    constructor(type: string, name: string, opts: pulumi.ComponentResourceOptions) {
        const transformations = type === workerType ? [stepsMovedFrom(opts.parent?.urn)] : [];
        super(type, name, {}, pulumi.mergeOptions(opts, { transformations }));
        this.registerOutputs({});
    }
}
