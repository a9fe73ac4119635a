import * as pulumi from "@pulumi/pulumi";
import { type KubernetesObject, type ManifestOptions, manifestType } from "./manifest";
import type { NetworkPart } from "./networkChange";

/**
 * Gives the objects of a former manifest to a Helm release, without deleting them. Pulumi deletes what a program does not
 * register, unless the state says otherwise. So this run marks them in the state, and the next one forgets them.
 */
export class HandOver extends pulumi.ComponentResource {
    /** @param name that of the manifest */
    constructor(
        name: string,
        objects: NetworkPart[],
        release: { name: string; namespace: string },
        { deletedWith, after, ...options }: ManifestOptions,
    ) {
        super(manifestType, name, {}, options);
        const retained = { parent: this, dependsOn: [deletedWith, ...after], retainOnDelete: true };
        // Without these, Helm refuses an object that exists. Source: helm/helm, pkg/action/validate.go
        const labels = { "app.kubernetes.io/managed-by": "Helm" };
        const annotations = {
            "meta.helm.sh/release-name": release.name,
            "meta.helm.sh/release-namespace": release.namespace,
            "pulumi.com/patchForce": "true",
            "pulumi.com/skipAwait": "true",
        };
        for (const { type, name: part, outputs } of objects) {
            const { apiVersion, kind, metadata: of } = outputs as KubernetesObject;
            const metadata = { name: of.name, namespace: of.namespace, labels, annotations };
            new OfAnyType(type, `${name}-${part}`, {}, { ...retained, ignoreChanges: ["*"] });
            new OfAnyType(`${type}Patch`, `${name}-${part}`, { apiVersion, kind, metadata }, retained);
        }
        this.registerOutputs({});
    }
}

class OfAnyType extends pulumi.CustomResource {}
