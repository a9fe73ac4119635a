import type { KubernetesObject } from "../../config/files/readManifest";
import { valueAt } from "../../config/validation/settingPath";
import type { ReleaseName } from "./helmRelease";
import { commandLines, holdsData } from "./holdsData";
import { titleOf } from "./liveObject";

/** With the value "keep", Helm does not delete an object. */
export const keepPolicy = "helm.sh/resource-policy";

export const policyOf = (object: KubernetesObject): unknown => object.metadata.annotations?.[keepPolicy];

export function isAmong(object: KubernetesObject, others: KubernetesObject[]): boolean {
    return others.some((other) => titleOf(other) === titleOf(object));
}

/** The user agrees to a loss by deleting the object. A claim then stays until Helm has deleted its pods. */
export function existingData(live: KubernetesObject[]): KubernetesObject[] {
    return live.filter((object) => holdsData(object) && !valueAt(object, ["metadata", "deletionTimestamp"]));
}

/**
 * An uninstall reads the policy from Helm's record, not from the object, and takes any value for "keep".
 * Source: helm/helm, pkg/action/resource_policy.go
 * @param live what the cluster has of the recorded objects
 */
export function lossesOfUninstall(recorded: KubernetesObject[], live: KubernetesObject[]): KubernetesObject[] {
    const deleted = recorded.filter((object) => policyOf(object) === undefined);
    return existingData(live).filter((object) => isAmong(object, deleted));
}

/**
 * An upgrade reads the policy from the object. Source: helm/helm, update in pkg/kube/client.go
 * @param next the objects of the next revision
 */
export function lossesOfUpgrade(live: KubernetesObject[], next: KubernetesObject[]): KubernetesObject[] {
    return existingData(live).filter((object) => policyOf(object) !== "keep" && !isAmong(object, next));
}

export function uninstallRefusal({ name, namespace }: ReleaseName, losses: KubernetesObject[]): string {
    // Helm's record is in that Namespace, and Pulumi cannot uninstall a release that has none.
    const losesRecord = losses.some(({ kind, metadata }) => kind === "Namespace" && metadata.name === namespace);
    return (
        `Uninstalling the chart ${name} from ${namespace} would delete ${titlesOf(losses)}, with all that they hold. No add-on was changed.\n` +
        `To keep them, leave the chart as it is, or first upgrade it with values that give them the annotation ${keepPolicy}: keep.\n` +
        deletionAdvice(losses, losesRecord ? "'pulumi refresh' and 'pulumi up'" : "'pulumi up'")
    );
}

export function upgradeRefusal({ name, namespace }: ReleaseName, losses: KubernetesObject[]): string {
    return (
        `Upgrading the chart ${name} in ${namespace} would delete ${titlesOf(losses)}, with all that they hold. The release was not changed.\n` +
        `To keep them, go back to the former version and values, or run these commands, and then 'pulumi up':${commandLines("annotate", losses, `${keepPolicy}=keep`)}\n` +
        deletionAdvice(losses, "'pulumi up'")
    );
}

export function titlesOf(objects: KubernetesObject[]): string {
    return objects.map((object) => `the ${titleOf(object)}`).join(", ");
}

function deletionAdvice(losses: KubernetesObject[], then: string): string {
    return `To delete them, run these commands, and then ${then}:${commandLines("delete", losses, "--wait=false")}`;
}
