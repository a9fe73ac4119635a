import * as pulumi from "@pulumi/pulumi";
import type { KubernetesObject } from "../../config/files/readManifest";
import { manifestType } from "../pulumi/clusterTypes";
import { waitFor } from "../pulumi/waiting";
import type { AnyMaster } from "../ssh/anyMaster";
import { identitiesOf } from "./liveObject";

/** "true" if the object outlives its add-on, because it existed before. In the cluster, that survives an interrupted run. */
export const retainAnnotation = "kubeadm-ha/retain";

/** A resource of an add-on, as the last run has left it. */
export interface AddonResource {
    urn: string;
    type: string;
    /** Without the name of the component `Addons`: "listed-storage-namespace-data". */
    name: string;
    outputs: Record<string, unknown>;
}

/** What the state and the other manifests say about an object. */
export interface Ownership {
    /** Its resource, which may have another name or type: the object has moved, or has a new `apiVersion`. */
    former?: AddonResource;
    /** The resource of the same name, if that has another object, as after a transform. Pulumi would replace it. */
    namesake?: AddonResource;
    /** Whether another manifest has it, too. */
    isShared: boolean;
}

/** @param wanted the objects of all manifests, by the names of their resources */
export function ownershipOf(wanted: Map<string, KubernetesObject>, previous: AddonResource[]): Map<string, Ownership> {
    const objects = [...wanted.values()];
    const inState = previous.filter(({ type, outputs }) => outputs.kind && !type.endsWith("Patch"));
    // Otherwise, Pulumi would apply the object under its new name, and delete it under the old one.
    const unclaimed = inState.filter(({ name }) => !wanted.has(name));
    const claim = (object: KubernetesObject): AddonResource | undefined => {
        const index = unclaimed.findIndex(({ outputs }) => isLiveFormOf(object, outputs as KubernetesObject));
        return index < 0 ? undefined : unclaimed.splice(index, 1)[0];
    };
    return new Map(
        [...wanted].map(([name, object]) => {
            const own = inState.find(
                (one) => one.name === name && isLiveFormOf(object, one.outputs as KubernetesObject),
            );
            const same = objects.filter((other) => isLiveFormOf(object, other) || isLiveFormOf(other, object));
            const namesake = inState.find((one) => one.name === name && one !== own && isInManifest(one));
            return [name, { former: own ?? claim(object), namesake, isShared: same.length > 1 }];
        }),
    );
}

/** Otherwise, the object has outlived its manifest. */
export function isInManifest({ urn }: AddonResource): boolean {
    return urn.includes(manifestType);
}

/** kubeadm can drop the annotation when it rewrites one of its objects. */
export function retainMarkOf(resource: AddonResource): string | undefined {
    const mark = (resource.outputs as KubernetesObject).metadata.annotations?.[retainAnnotation];
    return mark ?? (hasManager(resource, /^kubeadm$/) ? "true" : undefined);
}

/** For objects without the annotation. */
export function hasOtherCreator(resource: AddonResource): boolean {
    return hasManager(resource, /^(helm|pulumi-resource-kubernetes|kubectl(-create|-replace|-client-side-apply)?)$/);
}

function hasManager({ outputs }: AddonResource, pattern: RegExp): boolean {
    const { managedFields = [] } = outputs.metadata as { managedFields?: { manager: string }[] };
    return managedFields.some(({ manager }) => pattern.test(manager));
}

/**
 * Returns those of these objects that the cluster has from somebody else.
 * @throws RunError if no master can tell
 */
export async function foreignObjects(
    objects: KubernetesObject[],
    master: AnyMaster,
    addon?: pulumi.Resource,
): Promise<KubernetesObject[]> {
    const columns = `A:.apiVersion,K:.kind,S:.metadata.namespace,N:.metadata.name,R:.metadata.annotations.${retainAnnotation}`;
    // kubectl fails for a kind whose CRD is still to come, but lists the other objects. Any other message is a failure.
    const withoutUnknownKinds = `| { if grep -v -e "no matches for kind" -e "^ensure CRDs" -e "^Warning:" -e "memcache.go" >&2; then exit 1; fi; }`;
    let listed = "";
    const ask = async (): Promise<string[]> => {
        listed = await master.shell(
            `exec 3>&1; kubectl get --filename - --ignore-not-found --no-headers --output custom-columns=${columns} 2>&1 >&3 ${withoutUnknownKinds}`,
            identitiesOf(objects),
        );
        return [];
    };
    const [missing] = await waitFor(ask, 60, addon);
    if (missing) {
        throw new pulumi.RunError(
            `An add-on is not installed, because it is not known which of its objects exist: the run has waited in vain for ${missing}. Run 'pulumi up' again.`,
        );
    }
    const foreign = listed.split("\n").flatMap((line) => {
        const [apiVersion, kind, namespace, name, mark] = line.split(/ +/).map((word) => word.replace("<none>", ""));
        return mark === "false" ? [] : [{ apiVersion, kind, metadata: { name, namespace } }];
    });
    return objects.filter((object) => foreign.some((live) => isLiveFormOf(object, live)));
}

/** The API server adds the default namespace, and drops that of a cluster-wide kind. */
function isLiveFormOf(
    object: KubernetesObject,
    { apiVersion, kind, metadata: { name, namespace } }: KubernetesObject,
): boolean {
    const groupOf = (version: string): string => version.replace(/[^/]*$/, "");
    return (
        name === object.metadata.name &&
        kind === object.kind &&
        groupOf(apiVersion) === groupOf(object.apiVersion) &&
        (!namespace || namespace === (object.metadata.namespace ?? "default"))
    );
}
