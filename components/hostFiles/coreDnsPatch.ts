import type { ClusterPlan } from "../../config/clusterPlan";
import { targetOf } from "../../config/schema/kubeadmPatches";
import type { DeliveredFile } from "./delivery";

/**
 * A patch for the Deployment of CoreDNS: its pods run on different nodes. kubeadm only prefers that, and the first node is
 * Ready before all others, so both pods would run there and stay. None if there is only one node for them, or if the user
 * patches the Deployment. The next `kubeadm upgrade` replaces the Deployment; its pods then find several nodes.
 */
export function coreDnsPatch(plan: ClusterPlan): DeliveredFile[] {
    if (hasOneNodeForDns(plan) || patchesCoreDns(plan)) {
        return [];
    }
    const apart = { labelSelector: { matchLabels: { "k8s-app": "kube-dns" } }, topologyKey: "kubernetes.io/hostname" };
    return [{ path: "/var/lib/kubeadm-ha/coredns-patch.json", mode: "0644", content: withAntiAffinity([apart]) }];
}

/** CoreDNS tolerates the taint of masters, but not those of workers. */
export function hasOneNodeForDns({ masters, workers }: ClusterPlan): boolean {
    return masters.length + workers.filter(({ taints }) => !taints?.length).length < 2;
}

/** Whether the user patches it. */
export function patchesCoreDns({ masters, kubeadm }: ClusterPlan): boolean {
    const patches = [kubeadm, ...masters.map((master) => master.kubeadm)].flatMap((one) => Object.keys(one.patches));
    return patches.some((name) => targetOf(name) === "corednsdeployment");
}

/** The patch of a Deployment. @param terms null removes them */
export function withAntiAffinity(terms: object[] | null): string {
    const affinity = { podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: terms } };
    return JSON.stringify({ spec: { template: { spec: { affinity } } } });
}
