import type { ClusterPlan } from "../../config/clusterPlan";
import type { KubernetesObject } from "../../config/files/readManifest";
import { networkAddons } from "../../config/networkAddons";
import { ConfigError } from "../../config/validation/configError";
import { lacksKubeProxy } from "../../config/validation/lacksKubeProxy";
import { ciliumIsProxy } from "./cilium";
import { sharedNodes } from "./takenPorts";

/**
 * Returns a warning if kube-proxy is off, and the network add-on does not do its work. The validation refuses that for `calico`.
 * Source: flannel-io/flannel, NewSubnetManager in pkg/subnet/kube/kube.go
 * @param objects of its manifest
 * @throws ConfigError if a new cluster has no add-on that could be another proxy
 */
export function checkServiceProxy(plan: ClusterPlan, objects: KubernetesObject[], isNew: boolean): string[] {
    if (!lacksKubeProxy(plan.kubeadm)) {
        return [];
    }
    const { cni, cniValues } = plan.network;
    const hasFlannel =
        cni === "flannel" ||
        objects.some(
            ({ kind, metadata }) => kind === "DaemonSet" && metadata.name === networkAddons.flannel.agent.name,
        );
    const isTurnedOff = cni === "cilium" && String(cniValues?.kubeProxyReplacement) === "false";
    if (!(hasFlannel || isTurnedOff)) {
        return [];
    }
    const [path, words] = hasFlannel
        ? [
              "cluster.network.cni",
              "flannel reaches the API server through its Service, but cluster.kubeadm turns kube-proxy off, so pods get no network unless you run another proxy; keep kube-proxy, or choose cilium",
          ]
        : [
              "cluster.network.cniValues.kubeProxyReplacement",
              "is false, but cluster.kubeadm turns kube-proxy off, so Services do not work unless you run another proxy; keep kube-proxy, or remove this value",
          ];
    if (isNew && plan.addons.length === 0 && objects.length === 0) {
        throw new ConfigError([{ path, words }]);
    }
    return [`${path}: ${words}`];
}

/**
 * Cilium redirects a node's own connections to the NodePort of any node, before they leave it.
 * Source: cilium/cilium, sock4_wildcard_lookup in bpf/bpf_sock.c
 */
export function checkForwardOnNodes(plan: ClusterPlan): string[] {
    const [node] = plan.forward?.length && ciliumIsProxy(plan) ? sharedNodes(plan) : [];
    return node
        ? [
              `cluster.forward: the load balancer on ${node.name} cannot choose a node, because Cilium replaces kube-proxy and sends its connections to any pod of the Service; give the Service 'trafficDistribution: PreferSameNode', or use separate load balancers (docs/load-balancer.md#forward-application-ports)`,
          ]
        : [];
}
