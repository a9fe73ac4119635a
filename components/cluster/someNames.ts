/** Number of hosts that a sentence names. */
const named = 10;

/** Names the first hosts, and counts the others. */
export function someNames(hosts: string[]): string {
    return `${hosts.slice(0, named).join(", ")}${hosts.length > named ? ` and ${hosts.length - named} more` : ""}`;
}
