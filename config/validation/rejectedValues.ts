import type { z } from "zod";
import { merge } from "../defaults/merge";
import { factsOf } from "../kubernetesReleases/releaseFacts";
import { keepsOwnSettings } from "../schema/adoption";
import type { CompleteClusterConfig } from "../schema/cluster";
import { kubeletFields, kubeProxyFields } from "../schema/componentFields";
import { kubeadmValues, kubeletValues, kubeProxyValues } from "../schema/componentValues";
import { jsonSchemaOf } from "../schema/jsonSchema";
import { minorOf } from "../schema/kubernetesVersions";
import type { Pool } from "../schema/pool";
import { withBooleanWords } from "./booleanWords";
import type { Mistake } from "./configError";
import { sayIssue } from "./issueMessages";
import { kubeletConflicts } from "./kubeletConflicts";
import { lacksKubeProxy } from "./lacksKubeProxy";
import { placedPools } from "./nodePaths";
import { schemaMistakes } from "./schemaIssues";
import { sayPath } from "./settingPath";

/**
 * Finds values that kubeadm, kubelet or kube-proxy is certain to reject. A value that may not take effect is not judged: a
 * cluster can work with it.
 */
export function rejectedValues(config: CompleteClusterConfig): Mistake[] {
    if (keepsOwnSettings(config)) {
        return []; // its nodes keep their settings
    }
    const root = "cluster.kubeadm.clusterConfiguration";
    return [
        ...refusedBy(kubeadmValues, root, config.kubeadm.clusterConfiguration),
        ...gatesOfKubernetes(config, `${root}.featureGates`),
        ...ofKubelet(config),
        ...placedPools(config).flatMap(({ path, pool }) => ofPool(`${path}.kubeletConfiguration`, pool, config)),
        ...ofKubeProxy(config),
    ];
}

function ofKubelet({ kubeadm, masters, workers }: CompleteClusterConfig): Mistake[] {
    const root = "cluster.kubeadm.kubeletConfiguration";
    const settings = withBooleanWords(kubeadm.kubeletConfiguration, kubeletFields);
    const unreadable = refusedBy(kubeletFields, root, settings);
    const isOverridden = mayOverride(kubeadm) || [...masters, ...workers].every((node) => mayOverride(node.kubeadm));
    return unreadable.length > 0 || isOverridden
        ? unreadable
        : [...refusedBy(kubeletValues, root, settings), ...kubeletConflicts(root, settings as object)];
}

function ofPool(
    root: string,
    { kubeletConfiguration = {}, kubeletExtraArgs }: Pool,
    { kubeadm }: CompleteClusterConfig,
): Mistake[] {
    const settings = withBooleanWords(kubeletConfiguration, kubeletFields);
    const unreadable = refusedBy(kubeletFields, root, settings);
    const merged = withBooleanWords(merge(kubeadm.kubeletConfiguration, kubeletConfiguration), kubeletFields);
    const isOverridden = mayOverride(kubeadm) || mayOverride({ patches: {}, nodeRegistration: { kubeletExtraArgs } });
    return isOverridden || !kubeletFields.safeParse(merged).success
        ? unreadable
        : [...refusedBy(kubeletValues, root, settings), ...kubeletConflicts(root, merged as object)];
}

type Overrides = { patches: object; nodeRegistration: { kubeletExtraArgs?: { name: string }[] } };

/** Common arguments that override no field that is checked. */
const onlyArguments = ["cloud-provider", "node-ip", "node-labels", "v"];

function mayOverride({ patches, nodeRegistration: { kubeletExtraArgs = [] } }: Overrides): boolean {
    return (
        kubeletExtraArgs.some(({ name }) => !onlyArguments.includes(name)) ||
        Object.keys(patches).some((name) => name.startsWith("kubeletconfiguration"))
    );
}

function ofKubeProxy({ kubeadm }: CompleteClusterConfig): Mistake[] {
    const root = "cluster.kubeadm.kubeProxyConfiguration";
    const settings = withBooleanWords(kubeadm.kubeProxyConfiguration, kubeProxyFields);
    const unreadable = refusedBy(kubeProxyFields, root, settings);
    return unreadable.length > 0 || lacksKubeProxy(kubeadm) ? unreadable : refusedBy(kubeProxyValues, root, settings);
}

/** kubeadm has feature gates of its own, and refuses all others. Source: kubeadm, ValidateFeatureGates */
function gatesOfKubernetes({ kubeadm, kubernetesVersion }: CompleteClusterConfig, root: string): Mistake[] {
    const facts = factsOf(minorOf(kubernetesVersion)) ?? {};
    const isIn = (topic: string, name: string): boolean => facts[topic]?.some((one) => one.split(" ")[0] === name);
    return Object.keys(kubeadm.clusterConfiguration.featureGates ?? {})
        .filter((name) => isIn("feature gates", name) && !isIn("feature gates of kubeadm", name))
        .map((name) => ({
            path: sayPath(root, [name]),
            words: "is a feature gate of Kubernetes, not of kubeadm; set it in the argument feature-gates of a component, or in kubeletConfiguration.featureGates",
            comparedWith: ["cluster.kubernetesVersion"],
        }));
}

function refusedBy(schema: z.ZodType, root: string, settings: unknown): Mistake[] {
    const { error } = schema.safeParse(settings, { error: sayIssue, reportInput: true });
    return error ? schemaMistakes(error.issues, root, settings, jsonSchemaOf(schema)) : [];
}
