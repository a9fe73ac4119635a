import ipaddr from "ipaddr.js";
import type { ClusterPlan } from "../../config/clusterPlan";
import { hasPolicyAgent, namedAddon } from "../../config/networkAddons";
import { familyOf } from "../../config/schema/families";
import type { HostReport } from "./checkReport";
import type { Finding } from "./finding";
import { wordsOf } from "./hostAnswer";
import { withoutQueue } from "./networkPolicies";

/** Finds what would keep pods on a new node from working (hosts/lib/node/pod-facts.sh). Only warns: the host itself can join. */
export function podNeedsOf({ facts }: HostReport, { network }: ClusterPlan): Finding[] {
    if (facts.routes === undefined) {
        return [];
    }
    const subnets = (["podSubnet", "serviceSubnet"] as const).flatMap((setting) =>
        network[setting].split(",").map((subnet) => ({ setting: `network.${setting}`, subnet })),
    );
    const servers = wordsOf(facts["name-servers"]).filter((server) => ipaddr.isValid(server));
    const addon = namedAddon(network.cni);
    const found: [words: string, advice: string][] = [
        ...subnets.flatMap(({ setting, subnet }) =>
            [
                ...wordsOf(facts.routes)
                    .filter((route) => collides(route, subnet))
                    .map((route) => `its route to ${route.split(",")[0]}`),
                ...servers.filter((server) => isWithin(server, subnet)).map((server) => `its name server ${server}`),
            ].map((what): [string, string] => [
                `${what} overlaps ${setting} (${subnet}), so one of the two would not be reached`,
                `choose another ${setting} before you create the cluster`,
            ]),
        ),
        ...wordsOf(facts.unrouted).map((subnet): [string, string] => [
            `has no route to the Services (${subnet}), so ${familyOf(subnet) === "IPv4" ? "the network add-on would not reach the API server" : "the host and pods in its network would not reach them over IPv6"}`,
            "add a default route, or one for this network through any interface",
        ]),
        ...(facts["forwarding-blocked"] ?? "")
            .split(",")
            .filter(Boolean)
            .map((blocker): [string, string] => [
                `${blocker} drops forwarded packets`,
                `accept those from and to ${network.podSubnet}: pods need that`,
            ]),
    ];
    const accepted = wordsOf(facts["input-accepted"]).filter((source) => ipaddr.isValidCIDR(source));
    const refused = network.podSubnet
        .split(",")
        .filter((subnet) => !accepted.some((source) => isWithin(subnet, source)));
    if (facts["input-blocked"] && refused.length > 0) {
        found.push([
            `${facts["input-blocked"].split(",")[0]} drops incoming packets, and no rule accepts the pod network (${refused.join(", ")})`,
            "accept packets from it: pods connect to the API servers, and to port 10250 of the nodes",
        ]);
    }
    const local = servers.filter((server) => ipaddr.parse(server).range() === "loopback");
    if (servers.length === 0 || local.length > 0) {
        const what =
            local.length < servers.length
                ? "a name server on loopback, so CoreDNS may forward queries to itself here, and stop"
                : `${servers.length === 0 ? "no name server" : "only name servers on loopback"}, so CoreDNS would not run here`;
        found.push([
            `${facts["resolv-conf"]} has ${what}`,
            "name a file with the network's name servers in kubeadm.kubeletConfiguration.resolvConf",
        ]);
    }
    if (addon && facts.vxlan === "missing") {
        found.push([
            `the kernel has no module vxlan, which ${addon} uses by default`,
            "install the kernel's additional modules",
        ]);
    }
    if (hasPolicyAgent(network) && facts.nft_queue === "missing") {
        found.push([`${withoutQueue.words}, so NetworkPolicies would not be enforced here`, withoutQueue.advice]);
    }
    return found.map(([words, advice]) => ({ level: "yellow", words, advice }));
}

/** A wider route to a network that the host is not in, such as a VPN's 10.0.0.0/8, says nothing about the addresses in use. */
function collides(route: string, subnet: string): boolean {
    const [network, kind] = route.split(",");
    return isWithin(network, subnet) || (kind === "attached" && isWithin(subnet, network));
}

/** Both are networks or single addresses. */
function isWithin(inner: string, outer: string): boolean {
    const [[address, bits], [base, baseBits]] = [inner, outer].map((text) =>
        ipaddr.parseCIDR(text.includes("/") ? text : `${text}/${text.includes(":") ? 128 : 32}`),
    );
    return address.kind() === base.kind() && bits >= baseBits && address.match(base, baseBits);
}
