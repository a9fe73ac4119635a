import type { CompleteClusterConfig } from "../schema/cluster";
import { bindPortOf } from "../schema/formats";
import { isKnownAs } from "../schema/nodeAddress";
import { nodePortRange } from "../schema/nodePorts";
import type { Mistake } from "./configError";
import { shared } from "./hosts";
import { placedHosts, placedLoadBalancers } from "./nodePaths";

/** etcd, kubelet, kube-proxy, controller manager and scheduler. Source: https://kubernetes.io/docs/reference/networking/ports-and-protocols/ */
const portsOfNodes = [2379, 2380, 2381, 10248, 10249, 10250, 10256, 10257, 10259];
const ofLoadBalancers = ["cluster.loadBalancer", "cluster.loadBalancers", "cluster.virtualIp"];

/** Finds ports that the load balancers cannot forward. */
export function forwardMistakes(config: CompleteClusterConfig): Mistake[] {
    const { forward = [], pools = {} } = config;
    if (forward.length === 0) {
        return [];
    }
    if (placedLoadBalancers(config).length === 0) {
        const words =
            "needs a load balancer of kubeadm-ha; set cluster.virtualIp or cluster.loadBalancer, or let your own load balancer forward to the NodePorts";
        return [{ path: "cluster.forward", words, comparedWith: ofLoadBalancers }];
    }
    const range = nodePortRange(config);
    const [first, last = first] = range.split("-").map(Number);
    const users = usersOfPorts(config);
    const ofEntries = forward.flatMap(({ port, nodePort, pool }, index) => {
        const path = `cluster.forward[${index}]`;
        return [
            users.has(port) && {
                path: `${path}.port`,
                words: `${port} is ${users.get(port)}; set a different port`,
                comparedWith: ofLoadBalancers,
            },
            (nodePort < first || nodePort > last) && {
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
function usersOfPorts(config: CompleteClusterConfig): Map<number, string> {
    const balancers = placedLoadBalancers(config).map(({ balancer }) => balancer);
    const isOnNode = balancers.some(({ host }) => placedHosts(config).some(({ node }) => isKnownAs(node, host)));
    const usedBy = (ports: number[], words: string): [number, string][] => ports.map((port) => [port, words]);
    const ofKubernetes = [bindPortOf(config), ...portsOfNodes, ...(config.forward ?? []).map((one) => one.nodePort)];
    return new Map([
        ...usedBy(isOnNode ? ofKubernetes : [], "used by Kubernetes on the host of a load balancer"),
        ...balancers.flatMap(({ ssh }) => usedBy([ssh?.port ?? config.ssh.port], "the SSH port of a load balancer")),
        ...balancers.flatMap(({ port }) => usedBy([port], "the port of the Kubernetes API on the load balancers")),
    ]);
}
