import type { CompleteClusterConfig } from "../schema/cluster";
import { bindPortOf } from "../schema/formats";
import { isKnownAs } from "../schema/nodeAddress";
import { isNodePort, nodePortRange } from "../schema/nodePorts";
import type { Mistake } from "./configError";
import { shared } from "./hosts";
import { placedHosts, placedLoadBalancers } from "./nodePaths";

/** etcd, kubelet, kube-proxy, controller manager and scheduler. Source: https://kubernetes.io/docs/reference/networking/ports-and-protocols/ */
const portsOfNodes = [2379, 2380, 2381, 10248, 10249, 10250, 10256, 10257, 10259];
/**
 * The TCP ports that network add-ons take on a node, also on loopback.
 * Sources: Calico's manifests/calico-typha.yaml and felix/config/config_params.go; Cilium's Documentation/operations/system_requirements.rst
 */
const portsOfAddons: Record<string, number[]> = {
    calico: [179, 5473, 9099],
    cilium: [4240, 4244, 9878, 9879, 9890, 9891, 9963, 9964],
};
const ofLoadBalancers = ["cluster.loadBalancer", "cluster.loadBalancers", "cluster.virtualIp"];

/** Finds ports that the load balancers cannot forward. */
export function forwardMistakes(config: CompleteClusterConfig): Mistake[] {
    const { forward = [], pools = {} } = config;
    if (forward.length === 0) {
        return [];
    }
    if (placedLoadBalancers(config).length === 0) {
        const words =
            "needs a load balancer of kubeadm-ha; set cluster.virtualIp or cluster.loadBalancers, or let your own load balancer forward to the NodePorts";
        return [{ path: "cluster.forward", words, comparedWith: ofLoadBalancers }];
    }
    const range = nodePortRange(config);
    const ofEntries = forward.flatMap(({ port, nodePort, pool }, index) => {
        const path = `cluster.forward[${index}]`;
        const user = userOfPort(config, port);
        return [
            user !== undefined && {
                path: `${path}.port`,
                words: `${port} is ${user}; set a different port`,
                comparedWith: ofLoadBalancers,
            },
            !isNodePort(nodePort, config) && {
                path: `${path}.nodePort`,
                words: `${nodePort} is outside the NodePort range, ${range}; set the nodePort of your Service, and not its port`,
                comparedWith: ["cluster.kubeadm.clusterConfiguration.apiServer.extraArgs"],
            },
            pool !== undefined &&
                !Object.hasOwn(pools, pool) && {
                    path: `${path}.pool`,
                    words: `"${pool}" is not in cluster.pools, which has ${Object.keys(pools).join(", ") || "none"}; add it there, or correct the name`,
                    comparedWith: ["cluster.pools"],
                },
        ].filter((mistake) => mistake !== false);
    });
    const ports = forward.map(({ port }, at) => ({
        path: `cluster.forward[${at}].port`,
        shown: `${port}`,
        value: `${port}`,
    }));
    return [...shared(ports, "a port can be forwarded to only one nodePort"), ...ofEntries];
}

/** What else needs a port on the hosts of the load balancers. */
function userOfPort(config: CompleteClusterConfig, port: number): string | undefined {
    const balancers = placedLoadBalancers(config).map(({ balancer }) => balancer);
    if (balancers.some((balancer) => balancer.port === port)) {
        return "the port of the Kubernetes API on the load balancers";
    }
    if (balancers.some(({ ssh }) => (ssh?.port ?? config.ssh.port) === port)) {
        return "the SSH port of a load balancer";
    }
    const isOnNode = balancers.some(({ host }) => placedHosts(config).some(({ node }) => isKnownAs(node, host)));
    return isOnNode ? userOnNode(config, port) : undefined;
}

function userOnNode(config: CompleteClusterConfig, port: number): string | undefined {
    const { cni } = config.network;
    if ([bindPortOf(config), ...portsOfNodes, ...(config.forward ?? []).map((one) => one.nodePort)].includes(port)) {
        return "used by Kubernetes on the host of a load balancer";
    }
    const isOfAddon = typeof cni === "string" && portsOfAddons[cni]?.includes(port);
    return isOfAddon ? `used by ${cni} on the host of a load balancer` : undefined;
}
