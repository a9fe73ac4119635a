import { cluster } from "./parts";

/** A failure without an HTTP status. Open connections end when the virtual IP address moves. */
export const brokenConnection = /^\S+ [^:]+: (?!\d{3} )/;

/** A free address in the lab's network. */
export const virtualAddress = (number = 100) => `${cluster.lab.subnet}.${number}`;

/** Settings for load balancers on these hosts, with a virtual IP address. */
export function withVirtualIp(names = ["lb", "lb2"], lost?: string) {
    const loadBalancers = names.map((name) => ({ name, host: cluster.addressOf(name), lost: name === lost }));
    return { loadBalancer: undefined, endpoint: undefined, loadBalancers, virtualIp: { address: virtualAddress() } };
}

/** Settings for load balancers on the masters. */
export function onMasters() {
    return { loadBalancer: undefined, loadBalancers: undefined, virtualIp: { address: virtualAddress(101) } };
}

/** Hosts that have the virtual IP address. */
export async function holders(): Promise<string[]> {
    const show = `ip -o -4 address show to ${cluster.settings.virtualIp.address}`;
    const found = cluster.hostsOn().map(async (name) => ((await cluster.lab.ssh(name, show)).stdout ? [name] : []));
    return (await Promise.all(found)).flat();
}
