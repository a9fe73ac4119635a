import type { KubernetesObject } from "../../config/files/readManifest";
import { valueAt } from "../../config/validation/settingPath";

export function hasVolumes(object: Partial<KubernetesObject>): boolean {
    return object.kind === "StatefulSet"
        ? Boolean(valueAt(object, ["spec", "volumeClaimTemplates", 0]))
        : object.kind === "PersistentVolume" || object.kind === "PersistentVolumeClaim";
}

/** Whether deleting this object can delete a volume, or the objects in it. No edit of `addons` deletes such an object. */
export function holdsData(object: Partial<KubernetesObject> = {}): boolean {
    const { apiVersion, kind } = object;
    if (kind === "StatefulSet") {
        const policy = valueAt(object, ["spec", "persistentVolumeClaimRetentionPolicy", "whenDeleted"]);
        return hasVolumes(object) && policy === "Delete";
    }
    return hasVolumes(object) || kind === "CustomResourceDefinition" || (kind === "Namespace" && apiVersion === "v1");
}

/** For an object as it was applied. Somebody may have changed the policy of a StatefulSet since then. */
export function canHoldData(object: Partial<KubernetesObject>): boolean {
    return holdsData(object) || hasVolumes(object);
}

/** Returns a command for each kind and namespace: "kubectl delete persistentvolumeclaim a b --namespace shop". */
export function kubectlCommands(verb: string, objects: KubernetesObject[], rest = ""): string[] {
    const commandFor = ({ kind, metadata: { namespace } }: KubernetesObject): string => {
        const group = objects.filter((other) => other.kind === kind && other.metadata.namespace === namespace);
        const names = new Set(group.map(({ metadata }) => metadata.name));
        const words = ["kubectl", verb, kind.toLowerCase(), ...names, namespace && `--namespace ${namespace}`, rest];
        return words.filter(Boolean).join(" ");
    };
    // The deletion of a volume waits for that of its claim, and a Namespace takes its objects along.
    const rankOf = ({ kind }: KubernetesObject): number => ["PersistentVolume", "Namespace"].indexOf(kind);
    return [...new Set(objects.toSorted((one, other) => rankOf(one) - rankOf(other)).map(commandFor))];
}

/** The same, each on a line of its own. */
export function commandLines(verb: string, objects: KubernetesObject[], rest = ""): string {
    return kubectlCommands(verb, objects, rest)
        .map((command) => `\n  ${command}`)
        .join("");
}

/** @param then what the user does after the deletion */
export function stayNotice(objects: KubernetesObject[], then = ""): string {
    return `Objects that can hold data stay in the cluster, although their add-on no longer has them. To delete them with all that they hold, run these commands${then}:${commandLines("delete", objects)}`;
}
