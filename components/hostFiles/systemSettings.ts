import type { ClusterPlan } from "../../config/clusterPlan";
import { forwardedPorts } from "../../config/forwarding";
import { namedAddon, networkAddons } from "../../config/networkAddons";
import { bindPortOf } from "../../config/schema/formats";
import { nodeAddress } from "../../config/schema/nodeAddress";
import { nodePortRange } from "../../config/schema/nodePorts";
import type { Role } from "../pulumi/steps";

interface SystemHost {
    host: string;
    nodeIp?: string;
    /** Of a load balancer. */
    port?: number;
}

/** The variables of hosts/lib/system. A setting that the configuration lacks has none. */
export function systemSettings(role: Role, host: SystemHost | undefined, plan: ClusterPlan): Record<string, string> {
    const { selinux, firewall, networkManager } = plan;
    const hasPods = role === "master" || role === "worker";
    return {
        ...(selinux && { SELINUX_SETTING: selinux }),
        ...(networkManager && hasPods && { NETWORK_MANAGER: networkManager }),
        ...(firewall && { FIREWALL: firewall }),
        ...(firewall === "open" && host && firewallSettings(role, host, plan)),
    };
}

/** They name no other host: a new one would change the settings of all others. */
function firewallSettings(role: Role, host: SystemHost, plan: ClusterPlan): Record<string, string> {
    const places = [nodeAddress(host), role === "load-balancer" && plan.virtualIp?.interface];
    return {
        FIREWALL_OPENINGS: openingsOf(role, host, plan).join(" "),
        FIREWALL_PLACES: places.filter(Boolean).join(" "),
    };
}

const etcdPorts = ["2379/tcp", "2380/tcp"];

/** Source: https://kubernetes.io/docs/reference/networking/ports-and-protocols/ */
function openingsOf(role: Role, host: SystemHost, plan: ClusterPlan): string[] {
    switch (role) {
        case "load-balancer":
            return [
                ...[host.port, ...forwardedPorts(plan)].map((port) => `${port}/tcp`),
                ...(plan.virtualIp ? ["vrrp"] : []),
            ];
        case "etcd":
            return etcdPorts;
        case "master":
            return [`${bindPortOf(plan)}/tcp`, ...(plan.etcd.topology === "stacked" ? etcdPorts : []), ...ofNode(plan)];
        case "worker":
            return ofNode(plan);
    }
}

/** kubelet, kube-proxy's health check, NodePorts, the network add-on, and the pods. */
function ofNode(plan: ClusterPlan): string[] {
    const { cni, podSubnet } = plan.network;
    const addon = namedAddon(cni);
    const nodePorts = nodePortRange(plan);
    return [
        ...["10250/tcp", "10256/tcp", `${nodePorts}/tcp`, `${nodePorts}/udp`],
        ...(addon ? networkAddons[addon].ports : []),
        ...podSubnet.split(",").map(asListed),
    ];
}

/** Returns a subnet as ufw lists it, so that a host finds its rule again: IPv6 in the shortest form. */
function asListed(subnet: string): string {
    const [address, length] = subnet.split("/");
    return address.includes(":") ? `${new URL(`http://[${address}]`).hostname.slice(1, -1)}/${length}` : subnet;
}
