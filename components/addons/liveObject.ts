import * as pulumi from "@pulumi/pulumi";
import type { KubernetesObject } from "../../config/files/readManifest";
import { valueAt } from "../../config/validation/settingPath";
import { waitFor } from "../pulumi/waiting";
import type { AnyMaster } from "../ssh/anyMaster";

/** "Job shop/migrate" */
export function titleOf({ kind, metadata }: KubernetesObject): string {
    return `${kind} ${[metadata.namespace, metadata.name].filter(Boolean).join("/")}`;
}

/** For kubectl's `--filename -`. */
export function identitiesOf(objects: KubernetesObject[]): string {
    return objects
        .map(({ apiVersion, kind, metadata: { name, namespace } }) =>
            JSON.stringify({ apiVersion, kind, metadata: { name, namespace } }),
        )
        .join("\n");
}

/** Returns what the cluster has of these objects. */
export async function readObjects(objects: KubernetesObject[], master: AnyMaster): Promise<KubernetesObject[]> {
    if (objects.length === 0) {
        return [];
    }
    const json = await master.kubectl("get --output json --ignore-not-found --filename -", identitiesOf(objects));
    const answer = json ? JSON.parse(json) : { kind: "List", items: [] };
    return answer.kind === "List" ? answer.items : [answer];
}

/** An object of a manifest, as a master sees it. */
export class LiveObject {
    constructor(
        private readonly object: KubernetesObject,
        private readonly master: AnyMaster,
    ) {}

    /** Undefined if the cluster does not have it. */
    async read(): Promise<KubernetesObject | undefined> {
        return (await readObjects([this.object], this.master))[0];
    }

    /**
     * If the object is being deleted, waits until it is gone. Pods on a node that is down never end, so after their grace period,
     * it goes without them, as with `kubectl delete`.
     * @throws Error if it stays
     */
    async awaitDeletion(addon: pulumi.Resource): Promise<void> {
        const title = titleOf(this.object);
        const findRemains = async (): Promise<string[]> =>
            valueAt(await this.read(), ["metadata", "deletionTimestamp"]) ? [`the deletion of the old ${title}`] : [];
        const pod = valueAt(this.object, ["spec", "template"]) ?? this.object;
        const seconds = Number(valueAt(pod, ["spec", "terminationGracePeriodSeconds"]) ?? 30) + 30;
        if ((await waitFor(findRemains, seconds, addon)).length === 0 || (await findRemains()).length === 0) {
            return;
        }
        pulumi.log.warn(
            `The old ${title} is not gone after ${seconds} s, so the run does not wait for its pods`,
            addon,
        );
        const deletion = "delete --cascade=background --wait=false --ignore-not-found --filename -";
        await this.master.kubectl(deletion, identitiesOf([this.object]));
        const [missing] = await waitFor(findRemains, 30, addon);
        if (missing) {
            throw new Error(
                `The new ${title} is not created, because the run has waited in vain for ${missing}. Check its finalizers and its node with 'kubectl describe', and run 'pulumi up' again when it is gone.`,
            );
        }
    }
}
