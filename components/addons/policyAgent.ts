import type { Input } from "@pulumi/pulumi";
import { policyAgent } from "../../config/networkAddons";
import { flannelImage } from "./flannel";
import type { KubernetesObject } from "./manifest";

const { name, namespace, image } = policyAgent;
const labels = { app: name };

/** Not upstream's name, so that an installation of the user's keeps its own rights. */
const role = "flannel-network-policies";

/**
 * kube-network-policies, for flannel's namespace. It is no container of flannel's pods, so that it cannot keep them from being ready.
 * Source: kubernetes-sigs/kube-network-policies v1.2.0, install.yaml and pkg/cmd/cmd.go
 */
export function policyAgentObjects(nodeSelector: Input<Record<string, string>>): KubernetesObject[] {
    return [
        { apiVersion: "v1", kind: "ServiceAccount", metadata: { name, namespace } },
        {
            apiVersion: "rbac.authorization.k8s.io/v1",
            kind: "ClusterRole",
            metadata: { name: role },
            rules: [
                { apiGroups: [""], resources: ["pods", "namespaces"], verbs: ["list", "watch"] },
                { apiGroups: ["networking.k8s.io"], resources: ["networkpolicies"], verbs: ["list", "watch"] },
            ],
        },
        {
            apiVersion: "rbac.authorization.k8s.io/v1",
            kind: "ClusterRoleBinding",
            metadata: { name: role },
            roleRef: { apiGroup: "rbac.authorization.k8s.io", kind: "ClusterRole", name: role },
            subjects: [{ kind: "ServiceAccount", name, namespace }],
        },
        {
            apiVersion: "apps/v1",
            kind: "DaemonSet",
            metadata: { name, namespace, labels },
            spec: {
                selector: { matchLabels: labels },
                template: { metadata: { labels }, spec: { nodeSelector, ...podSpec } },
            },
        },
    ];
}

/** Without the kernel's support, the agent would be ready and enforce nothing. `--check` changes no rule. */
const checkKernel = {
    name: "check-kernel",
    image: flannelImage,
    command: [
        "/bin/sh",
        "-c",
        'nft --check "$0" || { echo "NetworkPolicies need the kernel module nft_queue, which this node lacks"; exit 1; }',
        "add table inet check-queue; add chain inet check-queue one; add rule inet check-queue one queue",
    ],
    securityContext: { capabilities: { add: ["NET_ADMIN"] } },
};

const agent = {
    name,
    image,
    command: ["/bin/netpol"],
    args: [
        "--hostname-override=$(NODE_NAME)",
        // While the agent is down, packets pass.
        "--fail-open=true",
        // Its metrics cannot be turned off. By default, they take port 9080 on all addresses of the node.
        "--metrics-bind-address=127.0.0.1:0",
        // Upstream's manifest has 98, and two agents cannot share a queue.
        "--nfqueue-id=97",
    ],
    env: [{ name: "NODE_NAME", valueFrom: { fieldRef: { fieldPath: "spec.nodeName" } } }],
    resources: { requests: { cpu: "100m", memory: "50Mi" } },
    securityContext: { privileged: true },
    // Through these, containerd tells it of a pod before that starts.
    volumeMounts: [
        { name: "nri", mountPath: "/var/run/nri" },
        { name: "netns", mountPath: "/var/run/netns", mountPropagation: "HostToContainer" },
    ],
};

const podSpec = {
    hostNetwork: true,
    priorityClassName: "system-node-critical",
    tolerations: [{ operator: "Exists" }],
    serviceAccountName: name,
    initContainers: [checkKernel],
    containers: [agent],
    volumes: ["nri", "netns"].map((folder) => ({ name: folder, hostPath: { path: `/var/run/${folder}` } })),
};
