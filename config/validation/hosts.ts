import { isIPv6 } from "node:net";
import ipaddr from "ipaddr.js";
import type { CompleteClusterConfig } from "../schema/cluster";
import { hasBothFamilies } from "../schema/families";
import { canonical, nodeAddresses } from "../schema/nodeAddress";
import type { Mistake } from "./configError";
import { placedHosts, placedLoadBalancers } from "./nodePaths";

/** Finds names and addresses that two hosts share, and addresses that a node cannot have. */
export function hostMistakes(config: CompleteClusterConfig): Mistake[] {
    return [...inBothLists(config), ...sharedNames(config), ...sharedAddresses(config), ...impossibleAddresses(config)];
}

function inBothLists({ masters, workers }: CompleteClusterConfig): Mistake[] {
    return workers.flatMap((worker, index) => {
        const twin = masters.findIndex(({ name, host }) => name === worker.name && host === worker.host);
        return twin === -1
            ? []
            : [
                  {
                      path: `cluster.workers[${index}]`,
                      words: `${worker.name} is also cluster.masters[${twin}]; list it only once. A master without taints (taints: []) runs pods like a worker`,
                  },
              ];
    });
}

/** Setting whose value must be different for each host. */
interface Distinction {
    path: string;
    shown: string;
    value: string;
}

function sharedNames(config: CompleteClusterConfig): Mistake[] {
    const names = [
        ...onlyInOneList(config).map(({ path, node }) => ({ path: `${path}.name`, name: node.name })),
        ...placedLoadBalancers(config).map(({ path, balancer }) => ({ path: `${path}.name`, name: balancer.name })),
    ];
    return shared(
        names.map(({ path, name }) => ({ path, shown: name, value: name })),
        "each host needs a unique name",
    );
}

/** Finds entries with the same sshd, which are the same host, and nodes with the same address, which cannot connect. */
function sharedAddresses(config: CompleteClusterConfig): Mistake[] {
    const nodes = onlyInOneList(config);
    const byLogin = shared(
        nodes.map(({ path, node }) => {
            const port = node.ssh?.port ?? config.ssh.port;
            return { path: `${path}.host`, shown: node.host, value: `${canonical(node.host)} ${port}` };
        }),
        "each host needs a unique address",
    );
    const byAddress = shared(
        nodes.flatMap(({ path, node }) =>
            nodeAddresses(node).map((address) => ({
                path: `${path}.nodeIp`,
                shown: node.nodeIp ? address : `${address} (its host, because nodeIp is not set)`,
                value: canonical(address),
            })),
        ),
        "each node needs a unique address at which the other nodes reach it",
        "192.0.2.11",
    );
    const told = new Set(byLogin.map(({ path }) => path));
    return [...byLogin, ...byAddress.filter(({ path }) => !told.has(path.replace(/nodeIp$/, "host")))];
}

/** Returns all hosts except the workers that `inBothLists` reports. */
function onlyInOneList(config: CompleteClusterConfig) {
    const told = new Set(inBothLists(config).map(({ path }) => path));
    return placedHosts(config).filter(({ path }) => !told.has(path));
}

/** Finds values that two hosts share. */
export function shared(hosts: Distinction[], words: string, example?: string): Mistake[] {
    const first = new Map<string, string>();
    return hosts.flatMap(({ path, shown, value }) => {
        const earlier = first.get(value);
        if (earlier === undefined) {
            first.set(value, path);
            return [];
        }
        return [{ path, words: `${shown} is already used by ${ownerOf(earlier)}; ${words}`, example }];
    });
}

function ownerOf(path: string): string {
    return path.replace(/\.[^.]*$/, "");
}

function impossibleAddresses(config: CompleteClusterConfig): Mistake[] {
    // dualStack.ts asks the nodes of such a cluster for both addresses.
    const isAskedForPair = (path: string) =>
        hasBothFamilies(config.network.podSubnet) && !path.startsWith("cluster.etcd");
    return placedHosts(config).flatMap(({ path, node }) => {
        if (!node.nodeIp) {
            return isIPv6(node.host) && !isAskedForPair(path)
                ? [
                      {
                          path: `${path}.nodeIp`,
                          words: `is missing; nodes communicate over IPv4, but host is the IPv6 address ${node.host}`,
                          example: "192.0.2.11",
                      },
                  ]
                : [];
        }
        return nodeAddresses(node).flatMap((address) => {
            const kind = unreachable[ipaddr.parse(address).range()];
            const words = `"${address}" is ${kind} address, at which other nodes cannot reach this one`;
            return kind ? [{ path: `${path}.nodeIp`, words, example: "192.0.2.11" }] : [];
        });
    });
}

/** Kinds of addresses that kubelet refuses for a node, by their names in ipaddr.js. */
const unreachable: Record<string, string | undefined> = {
    loopback: "a loopback",
    multicast: "a multicast",
    linkLocal: "a link-local",
    unspecified: "an unspecified",
    broadcast: "the broadcast",
};
