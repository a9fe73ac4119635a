import type { KubernetesObject } from "../../config/files/readManifest";
import { revealed } from "../pulumi/markedSecrets";
import { isRelease, objectsOfRelease } from "./helmRelease";
import type { NetworkPart } from "./networkChange";

/** Is saved before the objects of the network add-on change. */
export interface NetworkRecord {
    /** Of their inputs. */
    digest?: string;
    /** Counts the changes of a running add-on. */
    change: number;
    /** Counts those that followed a failed one. The state has its inputs, but the cluster may not, so all objects are applied again. */
    retries: number;
}

/** @param ended the number of the last change that the add-on has survived */
export function retriesAfter(last: NetworkRecord | undefined, ended: number): number {
    return last ? last.retries + Number(last.change !== ended) : 0;
}

/** The run must guard the add-on if the result's `change` differs from `ended`. @param isInstalled whether the state has the add-on */
export function nextNetworkRecord(
    last: NetworkRecord | undefined,
    ended: number,
    digest: string | undefined,
    isInstalled: boolean,
): NetworkRecord {
    const former = last?.change ?? 0;
    const isDue = former !== ended || (isInstalled && (digest === undefined || digest !== last?.digest));
    return { digest, change: isDue ? Math.max(former, ended) + 1 : former, retries: retriesAfter(last, ended) };
}

/** What a failed change restores. An older CRD could drop stored fields, and an older Secret could have expired. */
export const restoredKinds: string[] = [
    "ConfigMap",
    "DaemonSet",
    "Deployment",
    "ClusterRole",
    "ClusterRoleBinding",
    "Role",
    "RoleBinding",
];

/** The add-on's objects in the state, as hosts/lib/control-plane/addon-change.sh names them. */
export function restoredObjects(network: NetworkPart[]): string[] {
    return network.flatMap((part) => {
        const outputs = revealed(part.outputs) as Record<string, unknown>;
        const objects = isRelease(part) ? objectsOfRelease(outputs.resourceNames) : [outputs as KubernetesObject];
        const usual = isRelease(part) ? outputs.namespace : "default";
        return [
            ...objects
                .filter(({ kind }) => restoredKinds.includes(kind))
                .map(({ kind, metadata }) => `${metadata.namespace ?? usual}/${kind.toLowerCase()}/${metadata.name}`),
            ...(isRelease(part) ? [`${usual}/release/${outputs.name}`] : []),
        ];
    });
}
