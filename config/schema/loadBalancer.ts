import { z } from "zod";
import { apiServerPort, nodeName, oneWord } from "./formats";
import { hostFields, lostField, nodeIpField, portNumber } from "./host";

/** Settings of nginx, which have defaults. */
const nginxFields = {
    port: portNumber.default(apiServerPort).describe("Port that nginx listens on."),
    connectTimeoutSeconds: z
        .int()
        .min(1)
        .default(2)
        .describe("Seconds in which a backend must accept a connection. After that, nginx tries the next one."),
    idleTimeoutHours: z
        .int()
        .min(1)
        .default(24)
        .describe(
            "Hours after which a connection without traffic is closed, for example a watch, `kubectl exec` or `kubectl logs -f`.",
        ),
};

export const nginxDefaults = z.strictObject(nginxFields).parse({});

export const loadBalancer = z.strictObject({
    name: nodeName.default("lb").describe("Name of the host in Pulumi."),
    ...hostFields,
    ...nginxFields,
});

export const loadBalancerOfSeveral = z.strictObject({
    name: nodeName.meta({ examples: ["lb1"] }).describe("Name of the host in Pulumi."),
    ...hostFields,
    nodeIp: nodeIpField.describe(
        "Address at which the other load balancers reach this one. Default: `host` if it is an IP address.",
    ),
    ...nginxFields,
    lost: lostField.describe(
        "The host will not come back. Nothing connects to it any more. Delete the entry afterwards.",
    ),
});

/** Source: keepalived.conf(5); RFC 5798, Virtual Router Redundancy Protocol (VRRP) version 3. */
export const virtualIp = z.strictObject({
    address: z
        .ipv4("is not an IPv4 address")
        .meta({ examples: ["192.0.2.100"] })
        .describe("Unused address in the network of the load balancers."),
    interface: z
        .string()
        // keepalived.conf cannot escape these characters, and the name is also in a command of a systemd unit.
        .regex(
            /^[^\s/'"`{}#!$%;&|<>()\\]{1,15}$/,
            "is not the name of a network interface: up to 15 characters, without spaces, quotes and special characters of the shell",
        )
        .meta({ examples: ["eth0"] })
        .optional()
        .describe("Network interface for the address. Default: the one with the load balancer's own address."),
    port: portNumber
        .optional()
        .meta({ examples: [8443] })
        .describe(
            `Port of the load balancers on the masters. Default: 8443, or ${apiServerPort} if the API servers have another port. Not with \`loadBalancers\`.`,
        ),
    routerId: z
        .int()
        .min(1)
        .max(255)
        .optional()
        .describe("VRRP's virtual router id, unique in the network. Default: a random one."),
    failover: z
        .enum(["fast", "relaxed"])
        .optional()
        .describe(
            "How soon another host takes the address over from one that fails: `fast` after about a second, `relaxed` after 4 seconds. `relaxed` is better if hosts are often busy or the network loses packets. Default: `fast`; on masters `relaxed`.",
        ),
});

export const forward = z.strictObject({
    port: portNumber.meta({ examples: [80] }).describe("TCP port that the load balancers listen on."),
    nodePort: portNumber.meta({ examples: [30080] }).describe("`nodePort` of the Service that gets the connections."),
    proxyProtocol: z
        .boolean()
        .optional()
        .describe(
            "Sends the client's address with version 1 of the PROXY protocol, which the application must expect. Default: `false`.",
        ),
    pool: oneWord
        .optional()
        .meta({ examples: ["edge"] })
        .describe("Pool whose workers get the connections. Default: all nodes whose taints let ordinary pods run."),
});
