/** Settings with one value of each address family, as a pair like kubeadm's: "10.244.0.0/16,fd00:10:244::/56". */

export type Family = "IPv4" | "IPv6";

/** @param address or a network */
export const familyOf = (address: string): Family => (address.includes(":") ? "IPv6" : "IPv4");

/** Splits a valid setting, which has IPv4 first. */
export function byFamily(setting: string): { ipv4: string; ipv6?: string } {
    const [ipv4, ipv6] = setting.split(",");
    return { ipv4, ipv6 };
}

export const hasBothFamilies = (setting: string): boolean => setting.includes(",");

/** Describes what is wrong with the order or the number of a setting's values; completes the sentence "VALUE …". */
export function pairMistake(setting: string, kind: "network" | "address"): string | undefined {
    const families = setting.split(",").map(familyOf).join();
    if (families === "IPv6") {
        return `is only IPv6, which is not supported; set an IPv4 ${kind}, or a pair for dual stack: IPV4,IPV6`;
    }
    if (families === "IPv6,IPv4") {
        return "has IPv6 first, which is not supported; the form is IPV4,IPV6";
    }
    if (families !== "IPv4" && families !== "IPv4,IPv6") {
        return `is neither one IPv4 ${kind} nor one of each family: IPV4,IPV6`;
    }
    return hasBothFamilies(setting) && /\s/.test(setting) ? "contains a space; the form is IPV4,IPV6" : undefined;
}
