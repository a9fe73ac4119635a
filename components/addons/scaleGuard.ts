// With `whenScaled: Delete`, Kubernetes deletes the claims of the pods that a StatefulSet no longer has.
// Source: kubernetes/kubernetes, updateClaimOwnerRefForSetAndPod in pkg/controller/statefulset/stateful_set_utils.go
import * as pulumi from "@pulumi/pulumi";
import type { KubernetesObject } from "../../config/files/readManifest";
import { valueAt } from "../../config/validation/settingPath";
import { resolved } from "../pulumi/resolved";
import type { AnyMaster } from "../ssh/anyMaster";
import { hasVolumes, kubectlCommands } from "./holdsData";
import { LiveObject, titleOf } from "./liveObject";

export function hasClaimsOfPods(object: Partial<KubernetesObject>): boolean {
    return object.kind === "StatefulSet" && hasVolumes(object);
}

/** For a chart whose next revision is not known. */
export function unknownScaleRefusal(live: KubernetesObject, { message }: Error): string | undefined {
    const deletes = valueAt(live, ["spec", "persistentVolumeClaimRetentionPolicy", "whenScaled"]) === "Delete";
    return deletes && hasClaimsOfPods(live)
        ? `The ${titleOf(live)} is not changed, because fewer replicas would delete claims, and its chart cannot be rendered (${message}). Correct the chart, or set whenScaled: Retain with 'kubectl edit'. Then run 'pulumi up' again.`
        : undefined;
}

/**
 * Says why an update must not be applied, if it would delete claims. The user agrees by scaling the StatefulSet first.
 * @param former the object as it was last applied
 */
export function scaleRefusal(
    former: KubernetesObject,
    live: KubernetesObject,
    next: KubernetesObject,
): string | undefined {
    // A field that was never applied belongs to somebody else, such as an autoscaler, and stays.
    const afterwards = (...path: string[]): unknown => {
        const [before, now, wanted] = [former, live, next].map((one) => valueAt(one, ["spec", ...path]));
        return wanted ?? (before === undefined ? now : undefined);
    };
    if (!hasClaimsOfPods(live) || afterwards("persistentVolumeClaimRetentionPolicy", "whenScaled") !== "Delete") {
        return undefined;
    }
    const replicas = Number(afterwards("replicas") ?? 1);
    const staying = ordinals(afterwards("ordinals", "start"), replicas);
    const lost = ordinals(valueAt(live, ["spec", "ordinals", "start"]), valueAt(live, ["spec", "replicas"]))
        .filter((ordinal) => !staying.includes(ordinal))
        .map((ordinal) => `${live.metadata.name}-${ordinal}`);
    const [command] = kubectlCommands("scale", [live], `--replicas ${staying[0] === 0 ? replicas : 0}`);
    return lost.length > 0
        ? `The ${titleOf(live)} is not changed, because it would delete the claims of ${lost.join(", ")}. To keep them, set whenScaled: Retain. To delete them, run '${command}', and then 'pulumi up'.`
        : undefined;
}

function ordinals(start: unknown, replicas: unknown): number[] {
    return Array.from({ length: Number(replicas ?? 1) }, (_, index) => Number(start ?? 0) + index);
}

/** For `beforeUpdate` of a manifest's StatefulSet. Only the engine knows the inputs after the program's transforms. */
export function scaleGuard(object: KubernetesObject, master: AnyMaster): pulumi.ResourceHookFunction {
    return async ({ oldInputs, newInputs }) => {
        const live = await new LiveObject(object, master).read().catch(({ message }: Error) => {
            throw new pulumi.RunError(
                `The ${titleOf(object)} is not changed, because no master can tell whether that deletes claims (${message}). Run 'pulumi up' again.`,
            );
        });
        const [former, next] = (await resolved([oldInputs, newInputs])) as KubernetesObject[];
        const refusal = live && scaleRefusal(former, live, next);
        if (refusal) {
            throw new pulumi.RunError(refusal);
        }
    };
}
