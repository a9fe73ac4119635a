import { isIP } from "node:net";
import { byFamily } from "./families";

interface Addressed {
    host: string;
    nodeIp?: string;
}

/**
 * Returns the IP address at which other nodes reach a node; undefined if the configuration does not contain it. With dual
 * stack, that is the IPv4 address.
 */
export function nodeAddress({ host, nodeIp }: Addressed): string | undefined {
    if (nodeIp !== undefined) {
        return byFamily(nodeIp).ipv4;
    }
    return isIP(host) ? host : undefined;
}

/** Returns the addresses of a Node in all families, as far as the configuration contains them. */
export function nodeAddresses(node: Addressed): string[] {
    return (node.nodeIp ?? nodeAddress(node))?.split(",") ?? [];
}
