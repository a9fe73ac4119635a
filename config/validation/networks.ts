import { isIP } from "node:net";
import ipaddr from "ipaddr.js";
import type { CompleteClusterConfig } from "../schema/cluster";
import { splitHostAndPort } from "../schema/formats";
import type { Mistake } from "./configError";
import { placedHosts, placedLoadBalancers } from "./nodePaths";
import { valueAt } from "./settingPath";

/** Network of the cluster and its path in the configuration. */
interface Network {
    path: string;
    subnet: string;
}

/** Finds networks that overlap each other, contain hosts, or have a size that kubeadm or Kubernetes refuses. */
export function networkMistakes(config: CompleteClusterConfig): Mistake[] {
    const pods = { path: "cluster.network.podSubnet", subnet: config.network.podSubnet };
    const services = { path: "cluster.network.serviceSubnet", subnet: config.network.serviceSubnet };
    return [
        ...overlapOf(pods, services),
        ...[pods, services].flatMap((network) => hostsInside(config, network)),
        ...serviceSize(services),
        ...podSize(config, pods),
    ];
}

function overlapOf(pods: Network, services: Network): Mistake[] {
    return contains(pods.subnet, addressOf(services.subnet)) || contains(services.subnet, addressOf(pods.subnet))
        ? [
              {
                  path: pods.path,
                  words: `${pods.subnet} overlaps ${services.path} ${services.subnet}; they must not share addresses`,
                  example: "10.244.0.0/16 and 10.96.0.0/12, the defaults",
                  comparedWith: [services.path],
              },
          ]
        : [];
}

/**
 * Finds hosts inside a network of the cluster. A host inside the service network loses all its traffic when kube-proxy
 * starts. A host inside the pod network is treated as a pod.
 */
function hostsInside(config: CompleteClusterConfig, network: Network): Mistake[] {
    return addresses(config)
        .filter(({ address }) => contains(network.subnet, address))
        .map(({ path, address }) => ({
            path,
            words: `${address} is inside ${network.path} ${network.subnet}, which is only for the cluster; use a different address, or, for a new cluster, a different network`,
            comparedWith: [network.path],
        }));
}

function addresses(config: CompleteClusterConfig): { path: string; address: string }[] {
    const { endpoint, virtualIp } = config;
    const listed = [
        ...placedHosts(config).flatMap(({ path, node }) => [
            { path: `${path}.host`, address: node.host },
            { path: `${path}.nodeIp`, address: node.nodeIp ?? "" },
        ]),
        ...placedLoadBalancers(config).map(({ path, balancer }) => ({ path: `${path}.host`, address: balancer.host })),
        { path: "cluster.virtualIp.address", address: virtualIp?.address ?? "" },
        { path: "cluster.endpoint", address: endpoint ? splitHostAndPort(endpoint).host : "" },
    ];
    return listed.filter(({ address }) => isIP(address));
}

/** Checks kubeadm's limits: at least 10 addresses, and at most 2^20, which is what etcd can store. */
function serviceSize({ path, subnet }: Network): Mistake[] {
    const length = lengthOf(subnet);
    if (length < 12) {
        return [
            {
                path,
                words: `${subnet} is too large: kubeadm accepts no network larger than a /12`,
                example: "10.96.0.0/12",
            },
        ];
    }
    return length > 28
        ? [
              {
                  path,
                  words: `${subnet} is too small: kubeadm needs at least 10 addresses, a /28`,
                  example: "10.96.0.0/12",
              },
          ]
        : [];
}

const nothingFor = (addon: string): Mistake => ({
    path: "cluster.kubeadm.clusterConfiguration.controllerManager.extraArgs",
    words: `allocate-node-cidrs "false" gives nodes no part of the pod network, but ${addon} (cluster.network.cni) needs one; remove the argument, or choose a different network plugin`,
    comparedWith: ["cluster.network.cni"],
});

/** Checks that the pod network has room for all nodes: kube-controller-manager gives each node a part of it. */
function podSize(config: CompleteClusterConfig, { path, subnet }: Network): Mistake[] {
    const { controllerManager } = config.kubeadm.clusterConfiguration;
    const argument = (name: string) => controllerManager?.extraArgs?.filter((one) => one.name === name).pop()?.value;
    if (argument("allocate-node-cidrs") === "false") {
        const { cni, cniValues } = config.network;
        const ciliumMode = valueAt(cniValues, ["ipam", "mode"]) ?? "kubernetes";
        return cni === "flannel" || (cni === "cilium" && ciliumMode === "kubernetes") ? [nothingFor(cni)] : [];
    }
    const ofNode = Number(argument("node-cidr-mask-size-ipv4") ?? 24);
    if (!Number.isInteger(ofNode) || ofNode < 1 || ofNode > 30) {
        return [
            {
                path: "cluster.kubeadm.clusterConfiguration.controllerManager.extraArgs",
                words: `node-cidr-mask-size-ipv4 "${argument("node-cidr-mask-size-ipv4")}" is not a prefix length from 1 to 30`,
                example: '{ name: node-cidr-mask-size-ipv4, value: "24" }',
            },
        ];
    }
    const length = lengthOf(subnet);
    const nodes = config.masters.length + config.workers.length;
    const cut = `kube-controller-manager gives each node a /${ofNode} of it (controllerManager.extraArgs: node-cidr-mask-size-ipv4)`;
    const comparedWith = ["cluster.kubeadm.clusterConfiguration.controllerManager.extraArgs"];
    if (length > ofNode) {
        return [{ path, words: `${subnet} is too small: ${cut}`, example: "10.244.0.0/16", comparedWith }];
    }
    if (ofNode - length > 16) {
        const words = `${subnet} is too large: ${cut}, and kubeadm accepts at most 65536 of these, a /${ofNode - 16}`;
        return [{ path, words, example: `10.0.0.0/${ofNode - 16}`, comparedWith }];
    }
    return nodes > 2 ** (ofNode - length)
        ? [
              {
                  path,
                  words: `${subnet} is too small for ${nodes} nodes: ${cut}, which is enough for ${2 ** (ofNode - length)}`,
                  example: `10.0.0.0/${ofNode - Math.max(8, Math.ceil(Math.log2(2 * nodes)))}`,
                  comparedWith: [...comparedWith, "cluster.masters", "cluster.workers"],
              },
          ]
        : [];
}

function contains(subnet: string, address: string): boolean {
    const [network, prefix] = ipaddr.parseCIDR(subnet);
    const parsed = ipaddr.parse(address);
    return parsed.kind() === network.kind() && parsed.match([network, prefix]);
}

function addressOf(subnet: string): string {
    return subnet.split("/")[0];
}

function lengthOf(subnet: string): number {
    return Number(subnet.split("/")[1]);
}
