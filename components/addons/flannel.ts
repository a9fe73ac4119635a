import { byFamily } from "../../config/schema/families";
import type { KubernetesObject } from "./manifest";

const version = "v0.28.10";
export const flannelImage: string = `ghcr.io/flannel-io/flannel:${version}`;
const cniPluginImage = "ghcr.io/flannel-io/flannel-cni-plugin:v1.9.1-flannel3";

const namespace = "kube-flannel";
const labels = { app: "flannel" };

export interface FlannelSettings {
    /** The cluster's pod network, or one of each family. */
    podSubnet: string;
    /** Whether hosts already have the CNI plugin "flannel" in /opt/cni/bin. The bundle contains it. */
    pluginOnHosts: boolean;
}

/** flannel with VXLAN, deployed as in its documentation (https://github.com/flannel-io/flannel). */
export function flannel({ podSubnet, pluginOnHosts }: FlannelSettings): KubernetesObject[] {
    const { ipv4, ipv6 } = byFamily(podSubnet);
    const networks = { Network: ipv4, ...(ipv6 && { EnableIPv6: true, IPv6Network: ipv6 }) };
    return [
        {
            apiVersion: "v1",
            kind: "Namespace",
            metadata: { name: namespace, labels: { "pod-security.kubernetes.io/enforce": "privileged" } },
        },
        { apiVersion: "v1", kind: "ServiceAccount", metadata: { name: "flannel", namespace } },
        {
            apiVersion: "rbac.authorization.k8s.io/v1",
            kind: "ClusterRole",
            metadata: { name: "flannel" },
            rules: [
                { apiGroups: [""], resources: ["pods"], verbs: ["get"] },
                { apiGroups: [""], resources: ["nodes"], verbs: ["get", "list", "watch"] },
                { apiGroups: [""], resources: ["nodes/status"], verbs: ["patch"] },
            ],
        },
        {
            apiVersion: "rbac.authorization.k8s.io/v1",
            kind: "ClusterRoleBinding",
            metadata: { name: "flannel" },
            roleRef: { apiGroup: "rbac.authorization.k8s.io", kind: "ClusterRole", name: "flannel" },
            subjects: [{ kind: "ServiceAccount", name: "flannel", namespace }],
        },
        {
            apiVersion: "v1",
            kind: "ConfigMap",
            metadata: { name: "kube-flannel-cfg", namespace, labels },
            data: {
                "cni-conf.json": JSON.stringify(cniConfiguration, null, 2),
                "net-conf.json": JSON.stringify(
                    { ...networks, EnableNFTables: false, Backend: { Type: "vxlan" } },
                    null,
                    2,
                ),
            },
        },
        daemonSet(pluginOnHosts, ipv6 ? dualStackFlanneld : flanneld),
    ];
}

const cniConfiguration = {
    name: "cbr0",
    cniVersion: "0.3.1",
    plugins: [
        { type: "flannel", delegate: { hairpinMode: true, isDefaultGateway: true } },
        { type: "portmap", capabilities: { portMappings: true } },
    ],
};

function daemonSet(pluginOnHosts: boolean, container: object): KubernetesObject {
    return {
        apiVersion: "apps/v1",
        kind: "DaemonSet",
        metadata: { name: "kube-flannel-ds", namespace, labels },
        spec: {
            selector: { matchLabels: labels },
            template: {
                metadata: { labels },
                spec: {
                    hostNetwork: true,
                    priorityClassName: "system-node-critical",
                    tolerations: [{ operator: "Exists", effect: "NoSchedule" }],
                    serviceAccountName: "flannel",
                    initContainers: [...(pluginOnHosts ? [] : [installPlugin]), installConfiguration],
                    containers: [container],
                    volumes: [
                        hostPath("run", "/run/flannel"),
                        hostPath("cni-plugin", "/opt/cni/bin"),
                        hostPath("cni", "/etc/cni/net.d"),
                        { name: "flannel-cfg", configMap: { name: "kube-flannel-cfg", defaultMode: 0o600 } },
                        { name: "xtables-lock", hostPath: { path: "/run/xtables.lock", type: "FileOrCreate" } },
                    ],
                },
            },
        },
    };
}

const installPlugin = {
    name: "install-cni-plugin",
    image: cniPluginImage,
    command: ["cp", "-f", "/flannel", "/opt/cni/bin/flannel"],
    volumeMounts: [{ name: "cni-plugin", mountPath: "/opt/cni/bin" }],
};

const installConfiguration = {
    name: "install-cni",
    image: flannelImage,
    command: ["cp", "-f", "/etc/kube-flannel/cni-conf.json", "/etc/cni/net.d/10-flannel.conflist"],
    volumeMounts: [
        { name: "cni", mountPath: "/etc/cni/net.d" },
        { name: "flannel-cfg", mountPath: "/etc/kube-flannel/" },
    ],
};

const flanneld = {
    name: "kube-flannel",
    image: flannelImage,
    command: ["/opt/bin/flanneld"],
    // Without --iface, flanneld uses the interface of the default route, not that of the Node's address.
    args: ["--ip-masq", "--kube-subnet-mgr", "--iface=$(HOST_IP)"],
    resources: { requests: { cpu: "100m", memory: "50Mi" } },
    securityContext: { privileged: false, capabilities: { add: ["NET_ADMIN", "NET_RAW"] } },
    env: [
        { name: "POD_NAME", valueFrom: { fieldRef: { fieldPath: "metadata.name" } } },
        { name: "POD_NAMESPACE", valueFrom: { fieldRef: { fieldPath: "metadata.namespace" } } },
        { name: "HOST_IP", valueFrom: { fieldRef: { fieldPath: "status.hostIP" } } },
        { name: "EVENT_QUEUE_DEPTH", value: "5000" },
    ],
    volumeMounts: [
        { name: "run", mountPath: "/run/flannel" },
        { name: "flannel-cfg", mountPath: "/etc/kube-flannel/" },
        { name: "xtables-lock", mountPath: "/run/xtables.lock" },
    ],
};

/**
 * Without --public-ipv6, flanneld chooses any IPv6 address of the interface, not that of the Node. A pod gets that only
 * as the second part of status.hostIPs, so a shell cuts it out.
 */
const dualStackFlanneld = {
    ...flanneld,
    command: ["/bin/sh", "-c", `exec "$0" "$@" --public-ipv6="\${HOST_IPS#*,}"`, ...flanneld.command],
    env: [...flanneld.env, { name: "HOST_IPS", valueFrom: { fieldRef: { fieldPath: "status.hostIPs" } } }],
};

function hostPath(name: string, path: string): { name: string; hostPath: { path: string } } {
    return { name, hostPath: { path } };
}
