import { type BadConfig, withSetting } from "./badConfig";
import { hostKey, pairCluster } from "./examples";

/** The cluster with two load balancers, with changed settings. */
function withPair(title: string, changes: object): BadConfig {
    return { title, cluster: { ...pairCluster(), ...changes } };
}

/** Several load balancers, and a virtual IP address, that do not fit. */
export const badLoadBalancers: BadConfig[] = [
    withPair("both forms", { loadBalancer: { host: "192.0.2.8", hostKey } }),
    withPair("several without a virtual address", { virtualIp: undefined }),
    withPair("all lost", { loadBalancers: [{ name: "lb1", host: "192.0.2.9", lost: true }] }),
    withSetting("a virtual address of one", { virtualIp: { address: "192.0.2.100" } }),
    withPair("a virtual address that is a master's", { virtualIp: { address: "192.0.2.11" } }),
    withPair("a virtual address that is none", { virtualIp: { address: "api.example.com" } }),
    withPair("a virtual address in the service network", { virtualIp: { address: "10.96.0.9" } }),
    withPair("an endpoint on another port", { endpoint: "192.0.2.100:443" }),
    withPair("different ports, and a name without address", {
        loadBalancers: [
            { name: "lb1", host: "192.0.2.9", hostKey },
            { name: "lb2", host: "lb2.example.com", hostKey, port: 8443 },
        ],
    }),
    withPair("one host for two", {
        loadBalancers: [
            { name: "lb1", host: "192.0.2.9", hostKey },
            { name: "lb2", host: "192.0.2.9", hostKey },
        ],
    }),
    withPair("one name for two", {
        loadBalancers: [
            { name: "lb1", host: "192.0.2.9", hostKey },
            { name: "lb1", host: "192.0.2.10", hostKey },
        ],
    }),
    withSetting("forwarded ports without a load balancer", {
        loadBalancer: undefined,
        endpoint: "api.example.com:6443",
        forward: [{ port: 80, nodePort: 30080 }],
    }),
    withPair("forwarded ports that are in use", {
        forward: [80, 80, 6443, 22, 10250].map((port) => ({ port, nodePort: 30080 })),
    }),
    withPair("forwarded ports that the masters use", {
        loadBalancers: undefined,
        forward: [8443, 6443, 10250, 30080].map((port) => ({ port, nodePort: 30080 })),
    }),
    withPair("the port of a Service as a nodePort, and an unknown pool", {
        forward: [{ port: 80, nodePort: 80, pool: "edge" }],
    }),
    withPair("a forwarded port without a nodePort", { forward: [{ port: 80, protocol: "udp" }] }),
];
