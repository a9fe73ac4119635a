import * as pulumi from "@pulumi/pulumi";
import type { KubernetesObject } from "../../config/files/readManifest";
import { valueAt } from "../../config/validation/settingPath";
import { isMocked } from "../pulumi/mocks";
import { resolved } from "../pulumi/resolved";
import type { AnyMaster } from "../ssh/anyMaster";
import { hasVolumes, holdsData, kubectlCommands } from "./holdsData";
import { type ImmutableField, immutableFieldsOf, immutablePathsOf, includes, mayBeReplaced } from "./immutableFields";
import { LiveObject, titleOf } from "./liveObject";
import { type AddonResource, retainAnnotation } from "./ownership";

/** @param live undefined if the object has gone */
function mayHoldData(live: KubernetesObject | Error | undefined): live is KubernetesObject | Error {
    return live instanceof Error || holdsData(live);
}

const uidOf = (object: KubernetesObject): unknown => valueAt(object, ["metadata", "uid"]);

/** Whether the object already has all that is asked for. */
function isSatisfied({ wanted, live }: ImmutableField): boolean {
    return includes(live, wanted) && (!Array.isArray(live) || live.length === valueAt(wanted, ["length"]));
}

/**
 * Returns the options that make a run fail instead of replacing an object with data. The user agrees by deleting it.
 * Only the engine knows whether it replaces an object, because it applies transforms and refreshes. So it must create the new object
 * first, and a hook refuses that.
 * @param findMaster has no result in a preview, which knows only the state
 */
export async function dataGuard(
    object: KubernetesObject,
    former: AddonResource,
    findMaster: () => Promise<AnyMaster | undefined>,
): Promise<pulumi.CustomResourceOptions | undefined> {
    const recorded = former.outputs as KubernetesObject;
    // Namespaces and CRDs have no field whose change replaces them.
    if (!hasVolumes(recorded)) {
        return undefined;
    }
    // Somebody may have changed the policy of a StatefulSet since the last run.
    const read = async (): Promise<KubernetesObject | Error | undefined> => {
        const master = await findMaster();
        return master ? new LiveObject(recorded, master).read().catch((error: Error) => error) : recorded;
    };
    // A run without changes opens no connection.
    const isRead = mayBeReplaced(object, former);
    const live = isRead ? await read() : recorded;
    if (!mayHoldData(live)) {
        return undefined;
    }
    const isRecreated = !(live instanceof Error) && uidOf(live) !== uidOf(recorded);
    const ignored = isRecreated ? { ignoreChanges: immutablePathsOf(object) } : {};
    if (isRecreated) {
        pulumi.log.warn(
            `The ${titleOf(recorded)} has been created again, and is kept. Changes of its immutable fields are ignored until you run 'pulumi refresh'`,
        );
        // An interrupted run has created it. The engine must finish that replacement, and deletes nothing for it.
        if (live.metadata.annotations?.[retainAnnotation] || live.metadata.annotations?.["pulumi.com/skipAwait"]) {
            return ignored;
        }
    }
    const refuse = async ({ newInputs }: pulumi.ResourceHookArgs): Promise<void> => {
        const present = isRead ? live : await read();
        if (!mayHoldData(present)) {
            return;
        }
        if (!pulumi.runtime.isDryRun()) {
            throw new pulumi.RunError(refusalOf((await resolved(newInputs)) as KubernetesObject, former, present));
        }
        pulumi.log.warn(
            `Replacing the ${titleOf(recorded)} can delete data. While it exists, 'pulumi up' does not replace it, and says what to do`,
        );
    };
    // The SDK's mocks never answer the registration of a hook.
    const hook = isMocked() ? refuse : new pulumi.ResourceHook(`keep-data-${former.urn}`, refuse, { onDryRun: true });
    return { ...ignored, deleteBeforeReplace: false, hooks: { beforeCreate: [hook] } };
}

/** @param wanted the object after the program's transforms */
function refusalOf(wanted: KubernetesObject, former: AddonResource, live: KubernetesObject | Error): string {
    const recorded = former.outputs as KubernetesObject;
    const subject = `The ${titleOf(recorded)}`;
    if (live instanceof Error) {
        return `${subject} is not replaced, because no master can tell whether it holds data (${live.message}). Run 'pulumi up' again.`;
    }
    const changed = immutableFieldsOf(wanted, { ...former, outputs: live }).filter((field) => !isSatisfied(field));
    if (changed.length === 0) {
        return `${subject} is not replaced, because it can hold data, and already has the values that the program sets. Run 'pulumi refresh', and then 'pulumi up' again. If this error remains, first remove the object from the state with 'pulumi state delete'.`;
    }
    const [command] = kubectlCommands("delete", [recorded]);
    const advice =
        recorded.kind === "StatefulSet"
            ? `would delete its PersistentVolumeClaims. Keep the former values, or first run '${command} --cascade=orphan', which keeps its pods and claims`
            : `can delete its data. Keep the former values, or save the data, stop the pods that use it, and run '${command}'`;
    return `${subject} must be replaced to change ${changed.map(({ path }) => path).join(", ")}, which ${advice}. Then run 'pulumi refresh', and 'pulumi up' again.`;
}

/**
 * Returns the paths for `ignoreChanges` that keep the plugin from replacing such an object although it has what the manifest asks for,
 * as after a refresh. With a wildcard, the plugin does not copy the live defaults into the inputs.
 */
export function guardedFields(object: KubernetesObject, former: AddonResource): string[] {
    const isNested = (value: unknown): boolean => typeof value === "object" && value !== null;
    return (holdsData(former.outputs) ? immutableFieldsOf(object, former) : [])
        .filter(isSatisfied)
        .map(({ path, wanted, applied }) => (isNested(wanted) && isNested(applied) ? `${path}[*]` : path));
}
