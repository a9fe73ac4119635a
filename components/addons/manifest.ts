import * as pulumi from "@pulumi/pulumi";
import type { KubernetesObject } from "../../config/files/readManifest";

export type { KubernetesObject };

/** Kinds that other objects of the same manifest need first. */
const first = ["Namespace", "CustomResourceDefinition"];

export interface ManifestOptions extends pulumi.ComponentResourceOptions {
    deletedWith: pulumi.Resource;
    after: pulumi.Input<pulumi.Resource>[];
}

/**
 * The objects of a manifest, one plain resource each. No other form can be previewed while the API server is
 * unreachable. Nothing waits for readiness, because pods wait for nodes and, without a network, nodes wait for pods.
 */
export class Manifest extends pulumi.ComponentResource {
    constructor(name: string, objects: KubernetesObject[], opts: ManifestOptions) {
        const { deletedWith, after, ...options } = opts;
        super("kubeadm:index:Manifest", name, {}, options);
        const create = (object: KubernetesObject, dependsOn: pulumi.Input<pulumi.Resource>[]) =>
            new ManifestObject(`${name}-${nameOf(object)}`, withoutWaiting(object), {
                parent: this,
                deletedWith,
                dependsOn,
            });
        const needed = [deletedWith, ...after];
        const early = objects.filter(({ kind }) => first.includes(kind)).map((object) => create(object, needed));
        for (const object of objects.filter(({ kind }) => !first.includes(kind))) {
            create(object, [...needed, ...early]);
        }
        this.registerOutputs({});
    }
}

/** An object of any kind, as the provider's own classes register it. */
class ManifestObject extends pulumi.CustomResource {
    constructor(name: string, object: KubernetesObject, opts: pulumi.CustomResourceOptions) {
        const group = object.apiVersion.includes("/") ? "" : "core/";
        super(`kubernetes:${group}${object.apiVersion}:${object.kind}`, name, object, opts);
    }
}

/** The end of the name of an object's resource. */
export function nameOf({ kind, metadata }: KubernetesObject): string {
    return [kind.toLowerCase(), metadata.namespace, metadata.name].filter(Boolean).join("-");
}

function withoutWaiting(object: KubernetesObject): KubernetesObject {
    const annotations = { ...object.metadata.annotations, "pulumi.com/skipAwait": "true" };
    return { ...object, metadata: { ...object.metadata, annotations } };
}
