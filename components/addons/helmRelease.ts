import { gunzipSync } from "node:zlib";
import { parseAllDocuments } from "yaml";
import type { KubernetesObject } from "../../config/files/readManifest";
import type { AnyMaster } from "../ssh/anyMaster";
import { canHoldData } from "./holdsData";
import type { AddonResource } from "./ownership";

export interface ReleaseName {
    name: string;
    namespace: string;
}

export const releaseType = "kubernetes:helm.sh/v3:Release";

export function isRelease({ type }: Pick<AddonResource, "type">): boolean {
    return type === releaseType;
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

/**
 * Returns the objects that can hold data, from the revision that Helm starts from. An uninstall takes the last revision, and an
 * upgrade the deployed one, if there is one.
 * Source: helm/helm, pkg/action/uninstall.go; prepareUpgrade in pkg/action/upgrade.go; pkg/storage/driver/util.go
 */
export async function recordedData(
    { name, namespace }: ReleaseName,
    action: "uninstall" | "upgrade",
    master: AnyMaster,
): Promise<KubernetesObject[]> {
    const records = await master.list(
        `secrets --namespace ${namespace} --selector owner=helm,name=${name},status!=superseded`,
        { version: ".metadata.labels.version", status: ".metadata.labels.status", release: ".data.release" },
    );
    records.sort((one, other) => Number(other.version) - Number(one.version));
    const record = records.find(({ status }) => action === "upgrade" && status === "deployed") ?? records[0];
    const manifest = record && JSON.parse(gunzipSync(Buffer.from(atob(record.release), "base64")).toString()).manifest;
    const documents = parseAllDocuments(manifest ?? "", { uniqueKeys: false }).map((one) => one.toJS());
    return dataAmong(documents, namespace);
}

/** Returns those objects of a chart's documents that can hold data, each with the namespace that it has in the cluster. */
export function dataAmong(documents: (KubernetesObject | null)[], ofRelease: string): KubernetesObject[] {
    return documents
        .flatMap((document) => (Array.isArray(document?.items) ? document.items : [document]))
        .filter((object) => object?.metadata && canHoldData(object))
        .map((object: KubernetesObject) => {
            const isNamespaced = object.kind === "PersistentVolumeClaim" || object.kind === "StatefulSet";
            const namespace = isNamespaced ? object.metadata.namespace || ofRelease : undefined;
            return { ...object, metadata: { ...object.metadata, namespace } };
        });
}
