import type { CompleteClusterConfig } from "../schema/cluster";

/** Checks whether kubeadm creates the cluster without kube-proxy. */
export function lacksKubeProxy({ clusterConfiguration, initConfiguration }: CompleteClusterConfig["kubeadm"]): boolean {
    const skipped = initConfiguration.skipPhases ?? [];
    return (
        clusterConfiguration.proxy?.disabled || skipped.some((phase) => ["addon", "addon/kube-proxy"].includes(phase))
    );
}
