import { isIP } from "node:net";
import ipaddr from "ipaddr.js";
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

/** Whether this is the host's name, its `host` or one of its addresses, in any spelling. */
export function isKnownAs(entry: Addressed & { name?: string }, name: string): boolean {
    return [entry.name, entry.host, ...nodeAddresses(entry)].some((one) => one && canonical(one) === canonical(name));
}

/** The same text for all spellings of an address or a DNS name. */
export function canonical(address: string): string {
    return isIP(address) ? ipaddr.parse(address).toString() : address.toLowerCase();
}
