// What each network add-on needs of the hosts, leaves on them, and runs in the cluster, with its default settings.
// hosts/lib/node/network-addons.sh has the same links, chains, files and workloads; a test compares the two.
// Sources:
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
    /** Where it can be: first where this program puts it, then where its makers' other ways to install do. */
    namespaces: string[];
}

export interface NetworkAddon {
    /** The port of the tunnel between nodes, as "NUMBER/PROTOCOL". A user's manifest may choose another tunnel. */
    overlayPort: string;
    /** All ports that nodes reach on each other. */
    ports: string[];
    /** Its network links on a node, except those of single pods. */
    links: string[];
    /** How the names of its iptables chains start. */
    chains: string[];
    /** Its tables, if it uses nftables. */
    nftTables: string[];
    /** Its file in /etc/cni/net.d. */
    cniFile: string;
    /** Its other files and folders on a node. */
    files: string[];
    /** The DaemonSet that runs on every node. Its name tells which add-on a cluster or a manifest has. */
    agent: Workload;
    /** Its other workloads, of which an installation may have only some. */
    controllers: Workload[];
}

const calicoNamespaces = ["kube-system", "calico-system"];

export const networkAddons: Record<NetworkAddonName, NetworkAddon> = {
    flannel: {
        overlayPort: "8472/udp",
        ports: ["8472/udp"],
        links: ["cni0", "flannel.1", "flannel-v6.1", "flannel-wg", "flannel-wg-v6", "flannel.ipip"],
        chains: ["FLANNEL-"],
        nftTables: ["flannel-ipv4", "flannel-ipv6"],
        cniFile: "10-flannel.conflist",
        files: ["/run/flannel", "/var/lib/cni/flannel", "/var/lib/cni/networks/cbr0"],
        agent: { kind: "DaemonSet", name: "kube-flannel-ds", namespaces: ["kube-flannel", "kube-system"] },
        controllers: [],
    },
    calico: {
        overlayPort: "4789/udp",
        ports: ["4789/udp"],
        links: ["vxlan.calico", "vxlan-v6.calico", "wireguard.cali", "wg-v6.cali", "bpfin.cali", "bpfout.cali"],
        chains: ["cali-"],
        nftTables: ["calico", "calico-arp"],
        cniFile: "10-calico.conflist",
        files: [
            "/etc/cni/net.d/calico-kubeconfig",
            "/opt/cni/bin/calico",
            "/opt/cni/bin/calico-ipam",
            "/run/calico",
            "/var/lib/calico",
            "/var/log/calico",
        ],
        agent: { kind: "DaemonSet", name: "calico-node", namespaces: calicoNamespaces },
        controllers: [
            { kind: "Deployment", name: "calico-kube-controllers", namespaces: calicoNamespaces },
            { kind: "Deployment", name: "calico-typha", namespaces: calicoNamespaces },
        ],
    },
    cilium: {
        overlayPort: "8472/udp",
        ports: ["8472/udp", "4240/tcp"],
        links: ["cilium_host", "cilium_net", "cilium_vxlan", "cilium_geneve", "cilium_wg0", "lxc_health"],
        chains: ["CILIUM_", "OLD_CILIUM_"],
        nftTables: [],
        cniFile: "05-cilium.conflist",
        files: ["/etc/sysctl.d/99-zzz-override_cilium.conf", "/opt/cni/bin/cilium-cni", "/run/cilium"],
        agent: { kind: "DaemonSet", name: "cilium", namespaces: ["kube-system"] },
        controllers: [{ kind: "Deployment", name: "cilium-operator", namespaces: ["kube-system"] }],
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
