// What each network add-on needs of the hosts, and runs in the cluster, with its default settings.
// hosts/lib/node/network-addons.sh has what it leaves on a node, and the same workloads; a test compares the two.
// Sources of both:
// - flannel: components/addons/flannel.ts, and flannel-io/flannel, Documentation/backends.md, pkg/backend,
//   pkg/trafficmngr/nftables
// - Calico: projectcalico/calico, manifests/calico.yaml and calico-vxlan.yaml, felix/config/config_params.go,
//   felix/rules/rule_defs.go, felix/dataplane/linux/dataplanedefs/dataplane_defs.go
// - Cilium: cilium/cilium, install/kubernetes/cilium, pkg/datapath/iptables/iptables.go,
//   cilium-dbg/cmd/post_uninstall_cleanup.go, tools/sysctlfix/main.go

export const networkAddonNames = ["flannel", "calico", "cilium"] as const;

export type NetworkAddonName = (typeof networkAddonNames)[number];

export interface Workload {
    kind: "DaemonSet" | "Deployment";
    name: string;
}

export interface NetworkAddon {
    /** The port of the tunnel between nodes, as "NUMBER/PROTOCOL". A user's manifest may choose another tunnel. */
    overlayPort: string;
    /** All ports that nodes reach on each other. */
    ports: string[];
    /** Its file in /etc/cni/net.d. */
    cniFile: string;
    /** The DaemonSet that runs on every node. Its name tells which add-on a cluster or a manifest has. */
    agent: Workload;
    /** Its other workloads, of which an installation may have only some. */
    controllers: Workload[];
}

export const networkAddons: Record<NetworkAddonName, NetworkAddon> = {
    flannel: {
        overlayPort: "8472/udp",
        ports: ["8472/udp"],
        cniFile: "10-flannel.conflist",
        agent: { kind: "DaemonSet", name: "kube-flannel-ds" },
        controllers: [],
    },
    calico: {
        overlayPort: "4789/udp",
        ports: ["4789/udp"],
        cniFile: "10-calico.conflist",
        agent: { kind: "DaemonSet", name: "calico-node" },
        controllers: [
            { kind: "Deployment", name: "calico-kube-controllers" },
            { kind: "Deployment", name: "calico-typha" },
        ],
    },
    cilium: {
        overlayPort: "8472/udp",
        ports: ["8472/udp", "4240/tcp"],
        cniFile: "05-cilium.conflist",
        agent: { kind: "DaemonSet", name: "cilium" },
        controllers: [{ kind: "Deployment", name: "cilium-operator" }],
    },
};

/** kube-network-policies, which enforces NetworkPolicies beside flannel (components/addons/policyAgent.ts). */
export const policyAgent: Record<"name" | "namespace" | "version" | "image" | "archive", string> = {
    name: "kube-network-policies",
    namespace: "kube-flannel",
    version: "1.2.0",
    image: "registry.k8s.io/networking/kube-network-policies:v1.2.0",
    /** Its file in a bundle. */
    archive: "images/policies.tar",
};

/** Whether the stack installs that agent. Calico and Cilium enforce policies themselves. */
export function hasPolicyAgent({ cni, policies }: { cni: string | object; policies?: boolean }): boolean {
    return cni === "flannel" && policies !== false;
}

/** The add-on that `network.cni` names; undefined for `none` and for the user's manifest. */
export function namedAddon(cni: string | object): NetworkAddonName | undefined {
    return networkAddonNames.find((name) => name === cni);
}

/** The add-on whose agent is a DaemonSet of this name. */
export function addonOfAgent(daemonSet: string): NetworkAddonName | undefined {
    return networkAddonNames.find((name) => networkAddons[name].agent.name === daemonSet);
}
