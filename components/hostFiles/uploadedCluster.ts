import type { ClusterPlan } from "../../config/clusterPlan";
import { namedAddon } from "../../config/networkAddons";
import type { EncryptionConfig } from "../../config/schema/encryption";
import { etcdPrefix } from "./etcdEndpoints";

/** What each upload says about its cluster, so that `recover --key` needs no state. It is stored data: only add fields. */
export interface UploadedCluster {
    /** host:port */
    endpoint: string;
    virtualIp?: string;
    /** Those that its data depends on, by their paths. */
    settings: Record<string, string>;
    /** The setting `pki.administrator`. */
    administrator: number;
    encryption?: EncryptionConfig;
    /** The CAs that sign and the key for tokens: PEM, by the path below /etc/kubernetes/pki. A key that the state lacks is missing. */
    pki: Record<string, string>;
    /** In base64. */
    snapshotKey: string;
}

export function uploadedCluster(plan: ClusterPlan, pki: Record<string, string>, snapshotKey: string): UploadedCluster {
    const { endpoint, virtualIp, encryption } = plan;
    const { administrator } = plan.pki;
    const settings = settingsOfData(plan);
    return { endpoint, virtualIp: virtualIp?.address, settings, administrator, encryption, pki, snapshotKey };
}

export function settingsOfData(plan: ClusterPlan): Record<string, string> {
    const { podSubnet, serviceSubnet, dnsDomain, cni } = plan.network;
    return {
        "network.podSubnet": podSubnet,
        "network.serviceSubnet": serviceSubnet,
        "network.dnsDomain": dnsDomain,
        "network.cni": namedAddon(cni) ?? (cni === "none" ? cni : "a manifest"),
        "kubeadm.clusterConfiguration.apiServer.extraArgs, etcd-prefix": etcdPrefix(plan),
    };
}
