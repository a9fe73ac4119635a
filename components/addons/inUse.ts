import type { KubernetesObject } from "../../config/files/readManifest";
import { valueAt } from "../../config/validation/settingPath";
import type { AddonResource } from "./ownership";

/** Whether deleting this object deletes others. */
export function holdsObjects({ kind }: Partial<KubernetesObject>): boolean {
    return kind === "Namespace" || kind === "CustomResourceDefinition";
}

/** Whether deleting a Namespace or CRD deletes one of these objects. Of a CRD without `spec`, its whole group counts. */
export function isUsedBy(holder: KubernetesObject, objects: KubernetesObject[]): boolean {
    const { name } = holder.metadata;
    const defined = valueAt(holder, ["spec", "names", "kind"]);
    const isInside = ({ apiVersion, kind, metadata }: KubernetesObject): boolean =>
        holder.kind === "Namespace"
            ? metadata.namespace === name
            : apiVersion.startsWith(`${name.replace(/^[^.]*\./, "")}/`) && kind === (defined ?? kind);
    return objects.some((object) => isInside(object) || (object.kind === holder.kind && object.metadata.name === name));
}

export function isRelease({ type }: Pick<AddonResource, "type">): boolean {
    return type.endsWith(":Release");
}

/**
 * The objects of a Helm release, with their names only.
 * Source: pulumi/pulumi-kubernetes, convertYAMLManifestToJSON in provider/pkg/provider
 * @param resourceNames the release's output: `{ "Deployment.apps/apps/v1": ["shop/web"] }`
 */
export function objectsOfRelease(resourceNames: unknown): KubernetesObject[] {
    return Object.entries((resourceNames ?? {}) as Record<string, string[]>).flatMap(([type, names]) =>
        names.map((path) => {
            const [name, namespace] = path.split("/").reverse();
            return {
                apiVersion: type.replace(/^[^/]*\//, ""),
                kind: type.split(/[./]/)[0],
                metadata: { name, namespace },
            };
        }),
    );
}
