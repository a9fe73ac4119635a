import { gunzipSync } from "node:zlib";
import * as pulumi from "@pulumi/pulumi";
import { parseAllDocuments } from "yaml";
import type { KubernetesObject } from "../../config/files/readManifest";
import type { AnyMaster } from "../ssh/anyMaster";
import { holdsObjects, isUsedBy, objectsOfRelease } from "./inUse";
import type { AddonResource } from "./ownership";

const policy = "helm.sh/resource-policy";

/**
 * Checks a release that this run uninstalls. Only its chart can make Helm keep an object, and the state does not say whether it does.
 * @param others the objects of the add-ons that stay, by the add-on's name
 * @param master undefined in a preview, which can only warn
 * @throws RunError if Helm would delete a Namespace or CRD that another add-on uses
 */
export async function checkUninstall(
    { outputs }: AddonResource,
    others: Map<string, KubernetesObject[]>,
    master?: AnyMaster,
): Promise<string[]> {
    const lossesOf = (objects: KubernetesObject[]): string[] =>
        objects.filter(holdsObjects).flatMap((holder) => {
            const users = [...others].filter(([, used]) => isUsedBy(holder, used)).map(([name]) => name);
            return users.length > 0 ? [`the ${holder.kind} ${holder.metadata.name} (used by ${users.join(", ")})`] : [];
        });
    const possible = lossesOf(objectsOfRelease(outputs.resourceNames));
    if (possible.length === 0) {
        return [];
    }
    const subject = `Uninstalling the chart ${outputs.name} from ${outputs.namespace}`;
    const advice = "Keep the chart as it is, or remove the add-ons that use them, too";
    if (!master) {
        return [
            `${subject} may delete ${possible.join(", ")}. 'pulumi up' refuses that, unless the chart gives these objects the annotation ${policy}: keep. ${advice}`,
        ];
    }
    const deleted = await deletedByHelm(outputs, master).catch(({ message }: Error) => {
        throw new pulumi.RunError(
            `${subject} may delete ${possible.join(", ")}, and no master can tell whether it does (${message}). No add-on was changed. Run 'pulumi up' again.`,
        );
    });
    const losses = lossesOf(deleted);
    if (losses.length > 0) {
        throw new pulumi.RunError(
            `${subject} would delete ${[...new Set(losses)].join(", ")}, with all objects in them. No add-on was changed. ${advice}. ` +
                `Or first upgrade it with values that give these objects the annotation ${policy}: keep.`,
        );
    }
    return [];
}

/**
 * Helm reads the annotation from its own record, not from the object.
 * Source: helm/helm, deleteRelease in pkg/action/uninstall.go; pkg/storage/driver/util.go
 */
async function deletedByHelm(
    { name, namespace }: AddonResource["outputs"],
    master: AnyMaster,
): Promise<KubernetesObject[]> {
    const records = await master.list(
        `secrets --namespace ${namespace} --selector owner=helm,name=${name},status!=superseded`,
        { release: ".data.release" },
    );
    return records
        .map(({ release }) => JSON.parse(gunzipSync(Buffer.from(atob(release), "base64")).toString()).manifest)
        .flatMap((manifest) => parseAllDocuments(manifest ?? "", { uniqueKeys: false }).map((one) => one.toJS()))
        .filter((object) => object?.metadata && object.metadata.annotations?.[policy] === undefined);
}
