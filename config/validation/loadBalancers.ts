import type { CompleteClusterConfig } from "../schema/cluster";
import { nodeAddress } from "../schema/nodeAddress";
import type { Mistake } from "./configError";
import { shared } from "./hosts";
import { type PlacedLoadBalancer, placedHosts, placedLoadBalancers } from "./nodePaths";

/** Finds load balancers that cannot share a virtual IP address. */
export function loadBalancerMistakes(config: CompleteClusterConfig): Mistake[] {
    const { loadBalancer, loadBalancers, virtualIp } = config;
    if (loadBalancer && loadBalancers) {
        const words = "cannot be combined with cluster.loadBalancers; move it into that list";
        return [{ path: "cluster.loadBalancer", words, comparedWith: ["cluster.loadBalancers"] }];
    }
    const placed = placedLoadBalancers(config);
    if (placed.length > 0 && placed.every(({ balancer }) => balancer.lost)) {
        const words = "are all marked lost; add a load balancer that runs";
        return [{ path: "cluster.loadBalancers", words }];
    }
    if (virtualIp && loadBalancer) {
        const words =
            "cannot be combined with cluster.loadBalancer; move that into the list cluster.loadBalancers, with the same name";
        return [{ path: "cluster.virtualIp", words, comparedWith: ["cluster.loadBalancer"] }];
    }
    if (virtualIp?.port && loadBalancers) {
        const words = "is only for load balancers on the masters; set the port of each of cluster.loadBalancers";
        return [{ path: "cluster.virtualIp.port", words, comparedWith: ["cluster.loadBalancers"] }];
    }
    return virtualIp
        ? [
              ...(loadBalancers ? sameHosts(placed) : []),
              ...differentPorts(placed),
              ...unknownAddresses(placed),
              ...taken(config, virtualIp.address),
          ]
        : sameHosts(placed);
}

function sameHosts(placed: PlacedLoadBalancer[]): Mistake[] {
    const hosts = placed.map(({ path, balancer }) => {
        const address = nodeAddress(balancer) ?? balancer.host;
        return { path: `${path}.host`, shown: address, value: address };
    });
    return shared(hosts, "each load balancer needs its own host");
}

function differentPorts([first, ...others]: PlacedLoadBalancer[]): Mistake[] {
    return others
        .filter(({ balancer }) => balancer.port !== first.balancer.port)
        .map(({ path, balancer }) => ({
            path: `${path}.port`,
            words: `${balancer.port} is not the port of ${first.path}, ${first.balancer.port}; all load balancers of a virtual IP address need the same port`,
            comparedWith: [first.path],
        }));
}

function unknownAddresses(placed: PlacedLoadBalancer[]): Mistake[] {
    return placed
        .filter(({ balancer }) => !nodeAddress(balancer)?.includes("."))
        .map(({ path, balancer }) => ({
            path: `${path}.nodeIp`,
            words: `is missing; load balancers with a virtual IP address reach each other by IPv4 address, and host is ${balancer.host}`,
            example: "192.0.2.10",
        }));
}

function taken(config: CompleteClusterConfig, address: string): Mistake[] {
    const hosts = [
        ...placedHosts(config).map(({ path, node }) => ({ path, host: node })),
        ...placedLoadBalancers(config).map(({ path, balancer }) => ({ path, host: balancer })),
    ];
    return hosts
        .filter(({ host }) => [host.host, nodeAddress(host)].includes(address))
        .map(({ path }) => ({
            path: "cluster.virtualIp.address",
            words: `${address} is the address of ${path}; set an address that no host has`,
            comparedWith: [path],
        }));
}
