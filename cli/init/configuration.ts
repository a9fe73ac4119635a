import { merge, type Tree } from "../../config/defaults/merge";
import type { ClusterConfig } from "../../config/schema/cluster";
import { hasBothFamilies } from "../../config/schema/families";
import { nodeName } from "../../config/schema/formats";
import type { Taint } from "../../config/schema/pool";
import type { Target } from "./target";

export interface Host {
    role: "master" | "worker" | "load-balancer";
    target: Target;
    /** What the host says about itself, once it was asked. */
    told?: { name: string; addresses: string[]; ipv6?: string[] };
    /** Its Node, if it is in the cluster that is adopted. */
    node?: { name: string; address: string; taints: Taint[] };
}

/**
 * The settings with these hosts. The result is not checked yet.
 * @param otherNodes names that the cluster has already
 */
export function configurationOf(hosts: Host[], settings: Tree, otherNodes: string[] = []): ClusterConfig {
    const listed = (key: string): Tree[] => [settings[key] ?? []].flat() as Tree[];
    const others = ["masters", "workers", "loadBalancers"].flatMap(listed).map((entry) => String(entry?.name));
    const names = namesOf(hosts, [...others, ...otherNodes]);
    // A login in `ssh` would also be that of the servers in the settings.
    const { loadBalancer, etcd, ssh, network } = settings as Record<string, Tree | undefined>;
    const isDualStack = hasBothFamilies(String(network?.podSubnet));
    const hasServers = others.length > 0 || loadBalancer?.host || etcd?.hosts || ssh?.bastion;
    const common = hasServers ? {} : { ...shared(hosts, "user"), ...shared(hosts, "port") };
    const entries = (role: Host["role"]): Tree[] =>
        hosts.flatMap((host, index) => {
            const { host: address, ...login } = host.target;
            const own = Object.entries(login).filter(([key]) => !(key in common));
            const nodeIp = isDualStack && role !== "load-balancer" ? pairOf(host, index) : nodeIpOf(host, index);
            const entry = {
                name: names[index],
                host: address,
                ...(nodeIp && nodeIp !== address && { nodeIp }),
                ...(own.length > 0 && { ssh: Object.fromEntries(own) }),
                ...(host.node && role === "master" && { adopt: true }),
            };
            return host.role === role ? [entry] : [];
        });
    const list = (key: string, role: Host["role"]): Tree => {
        const all = [...entries(role), ...listed(key)];
        return all.length > 0 ? { [key]: all } : {};
    };
    const [only, second] = entries("load-balancer");
    const isSingle = only && !second && !settings.loadBalancers;
    // Only a virtual IP address needs the load balancer's own.
    const { nodeIp: _, ...single } = only ?? {};
    const { loadBalancer: ofSingle = {}, ...rest } = settings;
    return {
        ...merge(isSingle ? rest : settings, { ssh: common }),
        ...(isSingle
            ? { loadBalancers: [merge(ofSingle as Tree, settings.virtualIp ? only : single)] }
            : list("loadBalancers", "load-balancer")),
        ...list("masters", "master"),
        ...list("workers", "worker"),
    } as ClusterConfig;
}

function shared(hosts: Host[], key: "user" | "port"): Tree {
    const [first, ...others] = new Set(hosts.map(({ target }) => target[key]));
    return first !== undefined && others.length === 0 ? { [key]: first } : {};
}

/** Until a host is asked, a reserved address stands for its own, so that all else can be checked before a login. */
function nodeIpOf({ target, told, node }: Host, index: number): string | undefined {
    if (node || told) {
        return node?.address ?? (told?.addresses.includes(target.host) ? target.host : told?.addresses[0]);
    }
    return `255.254.${index >> 8}.${index & 255}`;
}

/** If the host has no IPv6 address, the check of the configuration says so. */
function pairOf(host: Host, index: number): string | undefined {
    const { target, told } = host;
    const own = told ? (told.ipv6 ?? []) : [`2001:2::${(index + 1).toString(16)}`];
    const ipv4 = nodeIpOf(host, index);
    const ipv6 = own.find((address) => address === target.host) ?? own[0];
    return ipv4 && ipv6 ? `${ipv4},${ipv6}` : ipv4;
}

/** A Node keeps its name. Other hosts get their own if it is valid and no other host has it, or else m1, w1, lb1 … */
function namesOf(hosts: Host[], others: string[]): string[] {
    const own = hosts.map(({ node, told }) => node?.name ?? told?.name.toLowerCase() ?? "");
    const isBalancer = hosts.map(({ role }) => role === "load-balancer");
    const kept = own.map((name, index) => {
        // A load balancer may run on a node, which then has the name.
        const isShared = own.some(
            (other, at) => other === name && at !== index && (isBalancer[index] || !isBalancer[at]),
        );
        const isGood = nodeName.safeParse(name).success && !/^localhost(\.|$)/.test(name);
        return hosts[index].node || (isGood && !isShared && !others.includes(name)) ? name : undefined;
    });
    const taken = new Set([...others, ...kept]);
    const hasOneBalancer = isBalancer.filter(Boolean).length === 1;
    return hosts.map(({ role }, index) => {
        const prefix = { master: "m", worker: "w", "load-balancer": "lb" }[role];
        let name = kept[index] ?? (isBalancer[index] && hasOneBalancer ? prefix : `${prefix}1`);
        for (let number = 1; !kept[index] && taken.has(name); number++) {
            name = `${prefix}${number}`;
        }
        taken.add(name);
        return name;
    });
}

/** The name of each of these hosts in their configuration. */
export function namesIn(config: ClusterConfig, hosts: Host[]): string[] {
    const { masters, workers = [], loadBalancers = [] } = config;
    const lists = { master: [...masters], worker: [...workers], "load-balancer": [...loadBalancers] };
    return hosts.map(({ role }) => lists[role].shift()?.name as string);
}
