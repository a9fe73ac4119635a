import type { KubernetesObject } from "../../config/files/readManifest";
import { isTree } from "../../config/files/tree";

/**
 * The API groups whose objects the Kubernetes plugin cleans itself, apart from Secrets. It knows where null is an empty text.
 * Source: pulumi/pulumi-kubernetes, normalizeInputs in provider/pkg/provider/provider.go; provider/pkg/clients/unstructured.go
 */
const cleanedByPlugin = new RegExp(
    `^(v1$|(apps|autoscaling|batch|policy)/|(${[
        "admissionregistration|certificates|coordination|discovery|events|flowcontrol\\.apiserver|networking|node",
        "rbac\\.authorization|resource|scheduling|storage|storagemigration",
    ].join("|")})\\.k8s\\.io/)`,
);

/** Drops keys without a value. The API server drops them, too, so the plugin would see a difference in every run. */
export function withoutNulls(object: KubernetesObject): KubernetesObject {
    if (object.apiVersion === "v1" && object.kind === "Secret") {
        return cleaned(object, ["data", "stringData"]) as KubernetesObject;
    }
    // In the values that Flux or Argo CD give to a chart, null removes a default.
    return cleanedByPlugin.test(object.apiVersion)
        ? object
        : (cleaned(object, ["values", "valuesObject"]) as KubernetesObject);
}

/** @param verbatim keys below which null has a meaning */
function cleaned(value: unknown, verbatim: string[]): unknown {
    if (Array.isArray(value)) {
        return value.map((item) => cleaned(item, verbatim));
    }
    if (!isTree(value)) {
        return value;
    }
    const entries = Object.entries(value).filter(([, below]) => below !== null);
    return Object.fromEntries(
        entries.map(([key, below]) => [key, verbatim.includes(key) ? below : cleaned(below, verbatim)]),
    );
}
