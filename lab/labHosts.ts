/** The last number of each host's address. A lab can have any combination of these hosts. */
const lastNumbers: Record<string, number> = {
    ...{ lb: 10, m1: 11, m2: 12, m3: 13, m4: 14, m5: 15 },
    ...{ w1: 21, w2: 22, w3: 23 },
    ...{ e1: 31, e2: 32, e3: 33 },
    lb2: 9,
    // For benchmarks: w4 to w22.
    ...Object.fromEntries(Array.from({ length: 19 }, (_, index) => [`w${index + 4}`, index + 104])),
};

/** Two load balancers, five masters, 22 workers, three etcd members. */
export const labHostNames = Object.keys(lastNumbers);

/** Hosts that `up` switches on if none is named: those of the dev stack. */
export const defaultHosts = ["lb", "m1", "m2", "m3", "m4", "m5", "w1"];

/**
 * Returns the address of a host in a subnet such as "10.77.0". Throws an error that lists the known names if the name
 * is unknown.
 */
export function addressOf(host: string, subnet: string): string {
    const number = lastNumbers[host];
    if (number === undefined) {
        throw new Error(`A lab has no host "${host}". Its hosts are: ${labHostNames.join(" ")}`);
    }
    return `${subnet}.${number}`;
}

/** Returns the IPv6 address that a host with this address has if it was switched on with KUBEADM_HA_LAB_IPV6=1. */
export function ipv6Of(address: string): string {
    const [, second, third, last] = address.split(".");
    return `fd77:${third}:${second}::${last}`;
}
