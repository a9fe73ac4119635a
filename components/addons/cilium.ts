import type { ClusterPlan } from "../../config/clusterPlan";
import type { Tree } from "../../config/files/tree";
import { byFamily } from "../../config/schema/families";
import { splitHostAndPort } from "../../config/schema/formats";
import { nodePortRange } from "../../config/schema/nodePorts";
import { lacksKubeProxy } from "../../config/validation/lacksKubeProxy";
import type { Chart } from "./chart";
import { keepPolicy } from "./chartLosses";
import { overridden } from "./chartValues";

/** Source of the address, and of the names of the values: cilium/charts, CNAME and cilium-1.20.0.tgz */
const repository = "https://helm.cilium.io";
/** Up to 1.20.1, the agent does not start on Linux 7.2: cilium/cilium#48016 */
export const ciliumVersion = "1.20.4";
/** For a registry of the user without a tag. It may have no other. */
const mirroredVersion = "1.20.0";

/** The chart's default of two would bring a change to a second node before the first has survived it. */
const updateStrategy = { rollingUpdate: { maxUnavailable: 1 } };

/** Cilium's chart, with values that fit the cluster. Its agents take their addresses from the Nodes. */
export function cilium(plan: ClusterPlan): Chart & { values: Tree } {
    const { cniSource, cniValues = {} } = plan.network;
    const source = cniSource
        ? { chart: cniSource, version: /^oci:\/\/.*\/[^:@/]+$/.test(cniSource) ? mirroredVersion : undefined }
        : { chart: "cilium", repository, version: ciliumVersion };
    return {
        ...source,
        name: "cilium",
        namespace: "kube-system",
        values: overridden(valuesOf(plan, cniValues), cniValues),
        valuesFrom: "cluster.network.cniValues",
    };
}

/** Whether Cilium does the work of kube-proxy. */
export function ciliumIsProxy({ network, kubeadm }: Pick<ClusterPlan, "network" | "kubeadm">): boolean {
    const isAskedFor = String(network.cniValues?.kubeProxyReplacement) === "true";
    return network.cni === "cilium" && (isAskedFor || lacksKubeProxy(kubeadm));
}

function valuesOf({ network, endpoint, kubeadm, masters, workers }: ClusterPlan, given: Tree): Tree {
    const { podSubnet, dnsDomain } = network;
    const { ipv4, ipv6 } = byFamily(podSubnet);
    const { host, port } = splitHostAndPort(endpoint);
    const replacesKubeProxy = ciliumIsProxy({ network, kubeadm });
    return {
        // The chart's default is a pool of its own, 10.0.0.0/8.
        ipam: { mode: "kubernetes", operator: { clusterPoolIPv4PodCIDRList: [ipv4], ...(ipv6 && ipv6Pool(ipv6)) } },
        ...(given.routingMode === "native" && {
            ipv4NativeRoutingCIDR: ipv4,
            ...(ipv6 && { ipv6NativeRoutingCIDR: ipv6 }),
        }),
        ...(ipv6 && { ipv6: { enabled: true } }),
        // Without kube-proxy, the Service of the API server works only after Cilium has started.
        ...(replacesKubeProxy && {
            kubeProxyReplacement: true,
            k8sServiceHost: host,
            k8sServicePort: port,
            // It ignores a Service's `trafficDistribution` otherwise.
            loadBalancer: { serviceTopology: true },
            ...nodePortValues(nodePortRange({ kubeadm })),
        }),
        // By default, Cilium renames the files of other programs in /etc/cni/net.d. Beside kube-proxy, host ports need portmap.
        cni: { exclusive: false, ...(!replacesKubeProxy && { chainingMode: "portmap" }) },
        // The chart creates a Namespace, so `removeCni` could not uninstall it otherwise.
        secretsNamespaceAnnotations: { [keepPolicy]: "keep" },
        hubble: { peerService: { clusterDomain: dnsDomain } },
        // Pods read their settings only when they start.
        rollOutCiliumPods: true,
        envoy: { rollOutPods: true, updateStrategy },
        updateStrategy,
        // Two operators do not run on one node.
        operator: { rollOutPods: true, replicas: Math.min(2, masters.length + workers.length) },
    };
}

/**
 * Cilium's ports for NAT begin above the range that it knows. But it also keeps the host's own connections out of that range, so a
 * wide one would leave them no port. Source: cilium/cilium, checkNodePortAndEphemeralPortRanges in pkg/kpr/initializer
 */
function nodePortValues(range: string): Tree {
    const [first, last] = range.split("-").map(Number);
    return last <= 50_000 ? { nodePort: { range: `${first},${last}` } } : {};
}

/** The chart's default gives each node a /120 of a /104. A larger network gets as many parts. */
function ipv6Pool(subnet: string): Tree {
    const clusterPoolIPv6MaskSize = Math.min(120, Number(subnet.split("/")[1]) + 16);
    return { clusterPoolIPv6PodCIDRList: [subnet], clusterPoolIPv6MaskSize };
}
