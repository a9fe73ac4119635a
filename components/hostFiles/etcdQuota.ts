import type { ClusterPlan } from "../../config/clusterPlan";

/** Share of etcd's quota from which commands warn. At the quota, etcd accepts no more writes. */
export const fullEtcd = 0.8;

/** The configured quota of a stacked etcd in bytes, if there is one. */
export function stackedQuota({ kubeadm }: ClusterPlan): string | undefined {
    const extraArgs = kubeadm.clusterConfiguration.etcd?.local?.extraArgs ?? [];
    const value = extraArgs.filter(({ name }) => name === "quota-backend-bytes").at(-1)?.value;
    return /^[1-9]\d*$/.test(value ?? "") ? value : undefined;
}
