import type * as pulumi from "@pulumi/pulumi";
import { addonSettings } from "../hostFiles/kubeadmConfiguration";
import { shortDigest } from "../hostFiles/shortDigest";
import type { ClusterStepArgs } from "../nodes/clusterContext";
import type { HostStep } from "../ssh/hostStep";

/**
 * Updates CoreDNS and kube-proxy, which `kubeadm init` installed, to the cluster's version and settings. Runs after all
 * masters and before the first worker. In an adopted cluster only kubeadm's own upgrade changes them.
 */
export function updateKubeadmAddons(
    { plan, on, after }: ClusterStepArgs,
    opts: pulumi.CustomResourceOptions,
): HostStep[] {
    if (plan.adopted) {
        return [];
    }
    const inputs = {
        args: [plan.kubernetesVersion, shortDigest(addonSettings(plan))],
        // An adopted cluster gets this step when it becomes managed, and its add-ons may differ then.
        updatesOnCreate: plan.adoption !== undefined,
    };
    return [on.host.register("kubeadm-addons", inputs, { ...opts, dependsOn: after })];
}
