import type * as pulumi from "@pulumi/pulumi";
import { addonSettings } from "../../hostFiles/kubeadmConfiguration";
import { pausedNodesFile } from "../../hostFiles/pausedNodes";
import { shortDigest } from "../../hostFiles/shortDigest";
import { afterWork, allSucceed } from "../../pulumi/waiting";
import type { HostStep } from "../../ssh/hostStep";
import type { Run } from "../run";
import { createKeys } from "./createKeys";
import { joinMasters } from "./joinMasters";
import { prepareControlPlane } from "./prepareControlPlane";
import { prepareWorkers } from "./prepareWorkers";
import { rehearseRollback } from "./rehearseRollback";
import { updateMasters } from "./updateMasters";

/**
 * Updates CoreDNS and kube-proxy, which `kubeadm init` installed, to the cluster's version and settings. In an adopted cluster only
 * kubeadm's own upgrade changes them.
 */
export function updateKubeadmAddons(run: Run): HostStep[] {
    const { plan, revertedRollbacks = [] } = run.of(createKeys);
    if (plan.adopted) {
        return [];
    }
    const { on } = run.of(prepareControlPlane);
    const rehearsed = run.ifEarlier(rehearseRollback);
    const after: pulumi.Input<pulumi.Resource>[] = rehearsed
        ? [rehearsed]
        : [run.of(joinMasters).on(on), ...run.of(updateMasters).updated.all];
    // The workers bring the images of a bundle. As dependencies, they would change this step with each new worker.
    const dependsOn = afterWork(allSucceed(run.of(prepareWorkers).map(({ prepared }) => prepared)), after);
    const inputs = {
        args: [plan.kubernetesVersion, shortDigest(addonSettings(plan))],
        files: [...pausedNodesFile(plan), ...revertedRollbacks],
    };
    return [on.host.register("kubeadm-addons", inputs, { ...run.child, dependsOn })];
}
