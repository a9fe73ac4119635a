import type { CompleteClusterConfig } from "../schema/cluster";

/** Warns if the firewall is to be opened for a network add-on whose ports are not known. */
export function firewallWarnings({ firewall, network }: CompleteClusterConfig): string[] {
    return firewall === "open" && (network.cni === "none" || typeof network.cni === "object")
        ? [
              "cluster.firewall: open does not know the ports of your network add-on, because cluster.network.cni does not name it. Open them on the nodes yourself",
          ]
        : [];
}
