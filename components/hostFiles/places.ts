import type { ClusterPlan } from "../../config/clusterPlan";
import { taintsOf } from "../../config/pools";
import type { LoadBalancerConfig, NodeConfig } from "../../config/schema/cluster";
import { nodeAddress } from "../../config/schema/nodeAddress";
import { etcdMemberSettings, hostSettings, type Role, shellSettings } from "./hostSettings";

/** A host in one of its roles. A master can have a load balancer, too. */
export interface Place {
    name: string;
    role: Role;
    address: string;
    /** Shell variables, for scripts that look at the host. */
    settings: string;
    /** Only masters and workers. */
    node?: WantedNode;
    paused?: true;
}

/** What a Node should have, as in the configuration. */
export interface WantedNode {
    /** "KEY=VALUE" */
    labels: string[];
    /** "KEY=VALUE:EFFECT", "KEY:EFFECT". Undefined if they are not known: adopted nodes have joined without this program. */
    taints?: string[];
    drained: boolean;
    /** Set if kubeadm has given it the label of a master. */
    isMaster?: true;
}

/** All hosts of a cluster. */
export function placesOf(plan: ClusterPlan): Place[] {
    const { masters, workers, etcdHosts, loadBalancers } = plan;
    const address = (host: { host: string; nodeIp?: string }) => nodeAddress(host) ?? host.host;
    return [
        ...loadBalancers.map((host) => ({
            name: host.name,
            role: "load-balancer" as const,
            address: address(host),
            settings: hostSettings(host.name, "load-balancer", plan).content + peerSettings(host, plan),
        })),
        ...etcdHosts.map((host) => ({
            name: host.name,
            role: "etcd" as const,
            address: address(host),
            settings: etcdMemberSettings(host, plan).content,
        })),
        ...[
            { role: "master" as const, nodes: masters },
            { role: "worker" as const, nodes: workers },
        ].flatMap(({ role, nodes }) =>
            nodes.map((node) => ({
                name: node.name,
                role,
                address: address(node),
                settings: hostSettings(node.name, role, plan, node).content,
                node: wantedNode(node, role, plan),
                ...(node.paused && { paused: node.paused }),
            })),
        ),
    ];
}

function wantedNode(
    { labels, taints, drained }: NodeConfig,
    role: Role,
    { adopted, kubeadm }: ClusterPlan,
): WantedNode {
    const skipped = [kubeadm.initConfiguration, kubeadm.joinConfiguration].flatMap(({ skipPhases = [] }) => skipPhases);
    const all = adopted && !taints ? undefined : taintsOf({}, { taints }, role);
    return {
        labels: Object.entries(labels).map(([key, value]) => `${key}=${value}`),
        ...(all && { taints: all.map(({ key, value, effect }) => `${key}${value ? `=${value}` : ""}:${effect}`) }),
        drained,
        ...(role === "master" && !skipped.some((phase) => phase.endsWith("mark-control-plane")) && { isMaster: true }),
    };
}

function peerSettings(host: LoadBalancerConfig, { virtualIp, loadBalancers }: ClusterPlan): string {
    const peers = loadBalancers.filter(({ name }) => name !== host.name);
    return virtualIp ? shellSettings({ PEERS: peers.map(nodeAddress).join(" ") }) : "";
}
