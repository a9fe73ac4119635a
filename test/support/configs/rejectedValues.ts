import type { ClusterConfig } from "../../../config/schema/cluster";

export type Kubeadm = NonNullable<ClusterConfig["kubeadm"]>;

/** Settings, and a part of the message of the program that rejects them. */
export type Rejected = [kubeadm: Kubeadm, upstream: RegExp];

const kubelet = (kubeletConfiguration: Record<string, unknown>): Kubeadm => ({ kubeletConfiguration });
const proxy = (kubeProxyConfiguration: Record<string, unknown>): Kubeadm => ({ kubeProxyConfiguration });
const names = (name: string): Kubeadm => ({ clusterConfiguration: { apiServer: { certSANs: [name] } } });
const images = (imageRepository: string): Kubeadm => ({ clusterConfiguration: { imageRepository } });

export const rejectedByKubeadm: Rejected[] = [
    [kubelet({ maxPods: "many" }), /cannot unmarshal string/],
    [kubelet({ systemReserved: { cpu: 1 } }), /cannot unmarshal number/],
    [kubelet({ clusterDNS: "10.96.0.10" }), /cannot unmarshal string/],
    [kubelet({ shutdownGracePeriod: 30 }), /cannot unmarshal number/],
    [kubelet({ imageMaximumGCAge: "7d" }), /unknown unit/],
    [proxy({ ipvs: { strictARP: "enabled" } }), /cannot unmarshal string/],
    [names("api.example.com:6443"), /altname is not a valid/],
    [names("a.example.com,b.example.com"), /altname is not a valid/],
    [{ clusterConfiguration: { etcd: { local: { serverCertSANs: ["Etcd"] } } } }, /altname is not a valid/],
    [images("https://registry.example.com"), /invalid image repository/],
    [images("registry.example.com/"), /invalid image repository/],
    [images("registry.example.com/K8s"), /invalid image repository/],
    [{ clusterConfiguration: { featureGates: { MemoryQoS: true } } }, /not a valid feature name/],
];

/** kubelet checks these before it looks at its host. */
export const rejectedByKubelet: Rejected[] = [
    [kubelet({ maxPods: -5 }), /maxPods .* must not be a negative/],
    [kubelet({ imageGCHighThresholdPercent: 70 }), /imageGCLowThresholdPercent .* must be less/],
    [kubelet({ containerLogMaxFiles: 1 }), /containerLogMaxFiles must be greater than 1/],
    [kubelet({ serializeImagePulls: true, maxParallelImagePulls: 5 }), /maxParallelImagePulls cannot be larger/],
    [kubelet({ shutdownGracePeriodCriticalPods: "10s" }), /shutdownGracePeriodCriticalPods .* must be <=/],
    [kubelet({ enforceNodeAllocatable: ["pods", "kube-reserved"] }), /kubeReservedCgroup .* must be specified/],
    [kubelet({ memorySwap: { swapBehavior: "UnlimitedSwap" } }), /swapBehavior "UnlimitedSwap" must be one of/],
    [kubelet({ topologyManagerPolicy: "BestEffort" }), /topologyManagerPolicy .* must be one of/],
];

/** Only a kubelet or kube-proxy on a node would get to these. They are from the source. */
export const rejectedOnNodes: Kubeadm[] = [
    kubelet({ evictionHard: { "memory.free": "100Mi" } }),
    kubelet({ evictionHard: { "memory.available": "100MB" } }),
    kubelet({ evictionHard: { "nodefs.available": "0" } }),
    kubelet({ evictionSoft: { "memory.available": "1Gi" } }),
    kubelet({ kubeReserved: { storage: "1Gi" } }),
    kubelet({ containerLogMaxSize: "10MB" }),
    kubelet({ cpuManagerPolicy: "static" }),
    proxy({ mode: "IPVS" }),
    proxy({ metricsBindAddress: ":10249" }),
    proxy({ metricsBindAddress: "localhost:10249" }),
];

/** Close to the rejected ones, but right. */
export const accepted: Kubeadm = {
    clusterConfiguration: {
        imageRepository: "Registry.example.com:5000/k8s_io",
        apiServer: { certSANs: ["API.example.com", "*.example.com", "2001:db8::1"] },
    },
    kubeletConfiguration: {
        maxPods: 0,
        podPidsLimit: -1,
        resolvConf: null,
        hairpinMode: "",
        imageGCHighThresholdPercent: 81,
        maxParallelImagePulls: 5,
        shutdownGracePeriod: "1m",
        shutdownGracePeriodCriticalPods: "60s",
        streamingConnectionIdleTimeout: "0",
        evictionHard: { "memory.available": "1.5Gi", "nodefs.available": "0%", "imagefs.available": "7.5%" },
        evictionSoft: { "nodefs.available": "100%" },
        cpuManagerPolicy: "static",
        systemReserved: { cpu: "0.5", memory: "1e9", pid: "1000" },
    },
    kubeProxyConfiguration: { mode: "", metricsBindAddress: "0.0.0.0", healthzBindAddress: "[::]:10256" },
};
