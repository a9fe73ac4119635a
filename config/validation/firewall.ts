import type { CompleteClusterConfig } from "../schema/cluster";
import { nodePortRange } from "../schema/nodePorts";

/** Warns if `firewall: open` may open too little or too much. */
export function firewallWarnings(config: CompleteClusterConfig): string[] {
    return config.firewall === "open" ? [...addonWarnings(config), ...nodePortWarnings(config)] : [];
}

/** Settings of Cilium's chart and of calico-node that choose a tunnel, BGP or encryption. */
const ciliumPortValues = /^(tunnelProtocol|tunnelPort|encryption|bgpControlPlane)$/;
const calicoPortVariables = /^(?!.*MTU).*(NETWORKING_BACKEND|IPIP|VXLAN|WIREGUARD)/i;

function addonWarnings({ network }: CompleteClusterConfig): string[] {
    if (network.cni === "none" || typeof network.cni === "object") {
        return [
            "cluster.firewall: open does not know the ports of your network add-on, because cluster.network.cni does not name it. Open them on the nodes yourself",
        ];
    }
    const keysOf = (setting: "cniValues" | "cniEnv", pattern: RegExp) =>
        Object.keys(network[setting] ?? {})
            .filter((key) => pattern.test(key))
            .map((key) => `${setting}.${key}`);
    return [
        ...(network.cniSource ? ["cniSource"] : []),
        ...keysOf("cniValues", ciliumPortValues),
        ...keysOf("cniEnv", calicoPortVariables),
    ].map(
        (setting) =>
            `cluster.firewall: open only opens the default ports of ${network.cni}. If cluster.network.${setting} chooses BGP, another tunnel or encryption, open their ports on the nodes yourself`,
    );
}

function nodePortWarnings(config: CompleteClusterConfig): string[] {
    const range = nodePortRange(config);
    return Number.parseInt(range, 10) < 30000
        ? [
              `cluster.firewall: open opens all of service-node-port-range (${range}) to every address, also ports on which other programs of a node listen. Start the range at 30000, or set 'firewall: keep' and add your own rules`,
          ]
        : [];
}
