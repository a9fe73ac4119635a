import { isIP, isIPv4, isIPv6 } from "node:net";
import type { CompleteClusterConfig, NodeConfig } from "../schema/cluster";
import { bindPortOf, hostAndPortOf, splitHostAndPort } from "../schema/formats";
import { isKnownAs, nodeAddresses } from "../schema/nodeAddress";
import type { Mistake } from "./configError";
import { placedLoadBalancers, placedNodes } from "./nodePaths";

/** Address of the load balancers, and the setting that it comes from. */
interface BalancedAddress {
    path: string;
    host: string;
    port: number;
}

/**
 * How a node is recognized. Its address proves a mistake. Another of its names gives only a warning, because DNS may
 * lead that elsewhere.
 */
type Recognition = "address" | "any name";

/**
 * Returns the virtual IP address, or the address of the only load balancer. Undefined if there is none, or if there are
 * several without a virtual IP address.
 */
export function balancedAddress(config: CompleteClusterConfig): BalancedAddress | undefined {
    const { virtualIp } = config;
    const [first, ...others] = placedLoadBalancers(config);
    if (!first || (!virtualIp && others.length > 0)) {
        return undefined;
    }
    const { host, port } = first.balancer;
    return virtualIp ? { path: "cluster.virtualIp", host: virtualIp.address, port } : { path: first.path, host, port };
}

/** Finds an endpoint that does not point to the load balancer or a master, and a load balancer whose port is in use. */
export function endpointMistakes(config: CompleteClusterConfig): Mistake[] {
    if (!config.endpoint && !balancedAddress(config)) {
        const several = placedLoadBalancers(config).length > 0;
        return [
            {
                path: "cluster.endpoint",
                words: several
                    ? "is missing; set it to a name that leads to all load balancers, or set cluster.virtualIp"
                    : "is missing; set it, or set cluster.loadBalancers to hosts on which nginx is set up, or cluster.virtualIp to an unused address that the masters share",
                example: "api.example.com:6443",
                comparedWith: ["cluster.loadBalancer", "cluster.loadBalancers", "cluster.virtualIp"],
            },
        ];
    }
    return conflicts(config, "address");
}

/** Warns about an endpoint that is valid but may be unintended. */
export function endpointWarnings(config: CompleteClusterConfig): string[] {
    const likely = conflicts(config, "any name").map(({ path, words }) => `${path}: ${words}`);
    if (likely.length > 0 || !config.endpoint) {
        return likely;
    }
    const { host, port } = splitHostAndPort(config.endpoint);
    const balanced = balancedAddress(config);
    // SSH may reach the load balancer over IPv6, and the nodes over IPv4.
    const mayBeSameHost = isIPv4(host) && isIPv6(balanced?.host ?? "");
    // Behind NAT, clients use the load balancer's public address, and the nodes its private one.
    const forClients = config.clientAccess?.endpoint && splitHostAndPort(config.clientAccess.endpoint).host;
    const isIntended = mayBeSameHost || forClients === balanced?.host;
    if (balanced && isIP(host) && isIP(balanced.host) && !isBalancer(config, host) && !isIntended) {
        return [
            `cluster.endpoint: ${config.endpoint} is not the address of the load balancer, ${balanced.host}; this works only if it forwards to the load balancer`,
        ];
    }
    const [first] = placedLoadBalancers(config);
    if (first?.balancer.master && !isIP(host) && port !== first.balancer.port) {
        return [
            `cluster.endpoint: if ${host} leads to cluster.virtualIp, its port must be ${first.balancer.port}, that of the load balancers on the masters`,
        ];
    }
    const owner = nodeAt(config, host, "any name");
    return owner && config.masters.length > 1
        ? [
              `cluster.endpoint: ${config.endpoint} is the address of ${owner.node.name}; if that host fails, the cluster is unreachable, even if other masters run`,
          ]
        : [];
}

function conflicts(config: CompleteClusterConfig, by: Recognition): Mistake[] {
    return [...takenPort(config, by), ...disagreement(config, by)];
}

function takenPort(config: CompleteClusterConfig, by: Recognition): Mistake[] {
    return placedLoadBalancers(config)
        .filter(({ balancer }) => balancer.port === bindPortOf(config))
        .flatMap(({ path, balancer }) =>
            config.masters
                .filter((master) => isAt(master, balancer.host, by))
                .map((master) => ({
                    path: balancer.master ? "cluster.virtualIp.port" : `${path}.port`,
                    words: `${balancer.port} on ${balancer.host} is used by the API server of master ${master.name}; set a different port or host for the load balancer, or kubeadm.bindPort for a new cluster`,
                    example: "8443",
                })),
        );
}

function disagreement(config: CompleteClusterConfig, by: Recognition): Mistake[] {
    const { endpoint } = config;
    const balanced = balancedAddress(config);
    if (!endpoint) {
        return [];
    }
    const { host, port } = splitHostAndPort(endpoint);
    const path = "cluster.endpoint";
    if (balanced && isBalancer(config, host)) {
        return port === balanced.port || (by === "address" && host !== balanced.host)
            ? []
            : [
                  {
                      path,
                      words: `"${endpoint}" does not have the port of ${balanced.path}, ${balanced.port}; remove the endpoint, or use the same port`,
                      example: hostAndPortOf(host, balanced.port),
                      comparedWith: [balanced.path],
                  },
              ];
    }
    const owner = nodeAt(config, host, by);
    if (!owner) {
        return [];
    }
    if (balanced) {
        return [
            {
                path,
                words: `"${endpoint}" is ${owner.role} ${owner.node.name}, not ${balanced.path} at ${balanced.host}; remove the endpoint, or set a name or address that points to the load balancer`,
                example: hostAndPortOf(balanced.host, balanced.port),
                comparedWith: [balanced.path],
            },
        ];
    }
    if (owner.role === "worker") {
        const words = `"${endpoint}" is worker ${owner.node.name}, which runs no API server; set an address that forwards to the masters`;
        return [{ path, words, example: "api.example.com:6443" }];
    }
    return port === bindPortOf(config)
        ? []
        : [
              {
                  path,
                  words: `"${endpoint}" is master ${owner.node.name}, whose API server listens on port ${bindPortOf(config)}`,
                  example: hostAndPortOf(host, bindPortOf(config)),
              },
          ];
}

function nodeAt(config: CompleteClusterConfig, host: string, by: Recognition) {
    return placedNodes(config).find(({ node }) => isAt(node, host, by));
}

function isAt(node: NodeConfig, host: string, by: Recognition): boolean {
    return by === "address" ? [node.host, ...nodeAddresses(node)].includes(host) : isKnownAs(node, host);
}

/** Whether this is the virtual IP address, or else a name of the only load balancer or of the node on which it runs. */
function isBalancer(config: CompleteClusterConfig, host: string): boolean {
    if (config.virtualIp) {
        return host === config.virtualIp.address;
    }
    const [{ balancer }] = placedLoadBalancers(config);
    const node = nodeAt(config, balancer.host, "any name")?.node;
    return isKnownAs(balancer, host) || (node !== undefined && isKnownAs(node, host));
}

/** host:port that every client of the API server uses. A valid configuration has one. */
export function endpointOf(config: CompleteClusterConfig): string | undefined {
    const balanced = config.endpoint ? undefined : balancedAddress(config);
    return balanced ? hostAndPortOf(balanced.host, balanced.port) : config.endpoint;
}
