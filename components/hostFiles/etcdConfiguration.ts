import type { ClusterPlan } from "../../config/clusterPlan";
import { merge } from "../../config/defaults/merge";
import { writeYaml } from "../../config/files/writeYaml";
import type { EtcdHostConfig, ExternalEtcdConfig } from "../../config/schema/cluster";
import { kubeletFields } from "../../config/schema/componentFields";
import { nodeAddress } from "../../config/schema/nodeAddress";
import { withBooleanWords } from "../../config/validation/booleanWords";
import { criSocket, kubeadmApi } from "./kubeadmConfiguration";

/**
 * Files for a host of external etcd. Source:
 * https://kubernetes.io/docs/setup/production-environment/tools/kubeadm/setup-ha-etcd-with-kubeadm/
 */

/** kubeadm's file for `kubeadm init phase etcd local`. The host inserts the current members. */
export function etcdMemberConfiguration(plan: ClusterPlan, host: EtcdHostConfig): string {
    const initConfiguration = {
        apiVersion: kubeadmApi,
        kind: "InitConfiguration",
        nodeRegistration: { name: host.name, criSocket },
        localAPIEndpoint: { advertiseAddress: nodeAddress(host) },
    };
    const { imageRepository } = plan.kubeadm.clusterConfiguration;
    const { version, extraArgs = [] } = plan.etcd as ExternalEtcdConfig;
    const clusterConfiguration = {
        apiVersion: kubeadmApi,
        kind: "ClusterConfiguration",
        kubernetesVersion: `v${plan.kubernetesVersion}`,
        ...(imageRepository ? { imageRepository } : {}),
        etcd: {
            local: {
                ...(version ? { imageTag: version } : {}),
                extraArgs: [
                    { name: "initial-cluster", value: "@INITIAL_CLUSTER@" },
                    { name: "initial-cluster-state", value: "@INITIAL_CLUSTER_STATE@" },
                    ...extraArgs,
                ],
            },
        },
    };
    return [initConfiguration, clusterConfiguration].map((tree) => writeYaml(tree, { lineWidth: 0 })).join("---\n");
}

/** Configuration of a kubelet that has no API server and runs only static pods. */
export function etcdKubeletConfiguration(plan: ClusterPlan): string {
    const own = {
        apiVersion: "kubelet.config.k8s.io/v1beta1",
        kind: "KubeletConfiguration",
        address: "127.0.0.1",
        authentication: { anonymous: { enabled: false }, webhook: { enabled: false } },
        authorization: { mode: "AlwaysAllow" },
        cgroupDriver: "systemd",
        containerRuntimeEndpoint: criSocket,
        staticPodPath: "/etc/kubernetes/manifests",
    };
    // With webhooks, kubelet does not start, because there is no API server that it could ask.
    const { authentication: _, authorization: __, ...settings } = plan.kubeadm.kubeletConfiguration;
    return writeYaml(withBooleanWords(merge(own, settings), kubeletFields), { lineWidth: 0 });
}
