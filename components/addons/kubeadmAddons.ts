import * as pulumi from "@pulumi/pulumi";
import { addonSettings } from "../hostFiles/kubeadmConfiguration";
import { pausedNodesFile } from "../hostFiles/pausedNodes";
import { shortDigest } from "../hostFiles/shortDigest";
import type { ClusterStepArgs } from "../nodes/clusterContext";
import { afterWork, allSucceed } from "../pulumi/waiting";
import type { HostStep } from "../ssh/hostStep";

/**
 * Updates CoreDNS and kube-proxy, which `kubeadm init` installed, to the cluster's version and settings. Runs after all
 * masters and before the first worker. In an adopted cluster only kubeadm's own upgrade changes them.
 * @param workersPrepared they bring the images of a bundle. As dependencies, they would change this step with each new worker
 */
export function updateKubeadmAddons(
    { plan, on, after, revertedRollbacks }: ClusterStepArgs,
    workersPrepared: pulumi.Resource[],
    opts: pulumi.CustomResourceOptions,
): HostStep[] {
    if (plan.adopted) {
        return [];
    }
    const inputs = {
        args: [plan.kubernetesVersion, shortDigest(addonSettings(plan))],
        files: pulumi.output(revertedRollbacks ?? []).apply((reverted) => [...pausedNodesFile(plan), ...reverted]),
    };
    return [
        on.host.register("kubeadm-addons", inputs, {
            ...opts,
            dependsOn: afterWork(allSucceed(workersPrepared), after),
        }),
    ];
}
