import type { ClusterConfig } from "../../../config/schema/cluster";
import type { BadConfig } from "./badConfig";
import { hostKey, smallCluster } from "./examples";

export const dualStackNetwork = {
    podSubnet: "10.244.0.0/16,fd00:10:244::/56",
    serviceSubnet: "10.96.0.0/12,fd00:10:96::/112",
};

const node = (name: string, number: number) => ({
    name,
    host: `192.0.2.${number}`,
    nodeIp: `192.0.2.${number},2001:db8::${number}`,
    hostKey,
});

/** A load balancer, a master and a worker. `network` adds to the two subnets. */
export function dualStackCluster(changes: Partial<ClusterConfig> = {}): ClusterConfig {
    const network = { ...dualStackNetwork, ...changes.network };
    return smallCluster({ masters: [node("m1", 11)], workers: [node("w1", 21)], ...changes, network });
}

/** kubeadm's settings that give each node an IPv6 network of this prefix length. */
export const withNodeMask = (value: string) => ({
    clusterConfiguration: { controllerManager: { extraArgs: [{ name: "node-cidr-mask-size-ipv6", value }] } },
});

const bad = (title: string, changes: Partial<ClusterConfig>) => ({ title, cluster: dualStackCluster(changes) });
const pods = (title: string, ipv6: string) => bad(title, { network: { podSubnet: `10.244.0.0/16,${ipv6}` } });
const services = (title: string, ipv6: string) => bad(title, { network: { serviceSubnet: `10.96.0.0/12,${ipv6}` } });
const worker = (title: string, changes: object) => bad(title, { workers: [{ ...node("w1", 21), ...changes }] });

export const badDualStack: BadConfig[] = [
    bad("IPv6 first", { network: { podSubnet: "fd00:10:244::/56,10.244.0.0/16" } }),
    bad("only Services in both families", { network: { podSubnet: "10.244.0.0/16" } }),
    pods("two IPv4 networks", "10.245.0.0/16"),
    pods("three networks", "fd00:10:244::/56,fd00:10:245::/56"),
    pods("a space after the comma", " fd00:10:244::/56"),
    pods("no length of the prefix", "fd00:10:244::"),
    pods("no network", "fd00:10:244::/129"),
    pods("an address inside of the network", "fd00:10:244::1/56"),
    pods("a link-local network", "fe80::/56"),
    pods("pods and Services overlap", "fd00:10:96::/56"),
    pods("hosts inside of the pod network", "2001:db8::/56"),
    pods("a pod network that is too large", "fd00:10::/47"),
    pods("a pod network that is smaller than a node's", "fd00:10:244::/112"),
    pods("a pod network for fewer nodes than there are", "fd00:10:244::/64"),
    services("a service network that is too large", "fd00:10:96::/107"),
    services("a service network that is too small", "fd00:10:96::/125"),
    bad("a node's prefix length that is none", { kubeadm: withNodeMask("/64") }),
    worker("no nodeIp, and SSH over IPv6", { host: "2001:db8::21", nodeIp: undefined }),
    worker("no IPv6 address", { nodeIp: "192.0.2.21" }),
    worker("the IPv6 address first", { nodeIp: "2001:db8::21,192.0.2.21" }),
    worker("an address with a zone", { nodeIp: "192.0.2.21,fe80::21%eth0" }),
    worker("a link-local address", { nodeIp: "192.0.2.21,fe80::21" }),
    worker("an IPv4 address in the form of IPv6", { nodeIp: "192.0.2.21,::ffff:c000:215" }),
    worker("the IPv6 address of another node", { nodeIp: "192.0.2.21,2001:DB8:0::11" }),
    bad("an adopted cluster", { masters: [{ ...node("m1", 11), adopt: true }], network: { cni: "none" } }),
    {
        title: "IPv6 settings in an IPv4 cluster",
        cluster: smallCluster({ workers: [node("w1", 21)], kubeadm: withNodeMask("64") }),
    },
];
