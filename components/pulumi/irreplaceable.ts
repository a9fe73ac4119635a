import type * as pulumi from "@pulumi/pulumi";

const properties = new WeakMap<pulumi.Resource, string>();

/** Marks a resource whose output must never change while the cluster has it (components/cluster/work/fingerprints.ts). */
export function irreplaceable<R extends pulumi.CustomResource>(property: keyof R & string, resource: R): R {
    properties.set(resource, property);
    return resource;
}

/** Name of the output that must never change; undefined if the resource has none. */
export function irreplaceableOutput(resource: pulumi.Resource): string | undefined {
    return properties.get(resource);
}
