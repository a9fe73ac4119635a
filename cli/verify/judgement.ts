import type { NetworkPart, PodNetwork } from "../../components/hostReport/podNetwork";
import { commandLine } from "../../config/commandLine";
import { networkAddonNames, networkAddons } from "../../config/networkAddons";
import type { Finding } from "../findings";
import type { Probe, ProbeResult } from "./probes";
import type { NodeResult, Verification } from "./verify";

/** A finding with the name of its node; "" for the whole cluster. */
type Blame = [string, Finding];

/** A probe between the pods of two nodes. It needs both directions, so either end can be at fault. */
interface Path extends ProbeResult {
    from: string;
    peer: string;
}

type Cause = Pick<Finding, "words" | "advice">;

const setMtu =
    "give all nodes the same MTU, one that the network supports: 'ip link set LINK mtu BYTES', and in the host's network settings";

/** Returns the findings by the name of the node that is likely at fault; "" for the whole cluster. */
export function judge({ nodes, podNetwork }: Verification): Map<string, Finding[]> {
    const findings = new Map<string, Finding[]>([
        ["", []],
        ...nodes.map(({ name }): [string, Finding[]] => [name, []]),
    ]);
    const families = new Set(nodes.flatMap(({ probes }) => probes.map(({ family }) => family)));
    const ofProbes = [...families].flatMap((family) => {
        const tested = nodes
            .map((node) => ({ ...node, probes: node.probes.filter((probe) => probe.family === family) }))
            .filter(({ probes }) => probes.length > 0);
        const suffix = families.size > 1 ? ` (${family})` : "";
        return [...lostPackets(tested, podNetwork), ...lostLargePackets(tested), ...services(tested, podNetwork)].map(
            ([name, finding]): Blame => [name, { ...finding, words: finding.words + suffix }],
        );
    });
    for (const [name, finding] of [...nodes.flatMap((node) => ofUntested(node, podNetwork)), ...ofProbes]) {
        findings.get(name)?.push(finding);
    }
    return findings;
}

function ofUntested({ name, untested }: NodeResult, network?: PodNetwork): Blame[] {
    const { why, detail } = untested ?? {};
    const cause = problemOf(network?.addon, name);
    const status = `run '${commandLine("status")}', and follow its advice for ${name}`;
    const or = (words: string, advice: string): Finding =>
        cause ? red(words, cause) : { level: "red", words, advice };
    switch (why) {
        case "paused":
            return [[name, { level: "yellow", words: "was not tested: it is paused, and not Ready", advice: "" }]];
        case "not joined":
            return [
                [
                    name,
                    {
                        level: "yellow",
                        words: "was not tested: the cluster has no Node of its name",
                        advice: `if it is new, run 'pulumi up'; if its Node was deleted, run '${commandLine("repair", name)}'`,
                    },
                ],
            ];
        case "not configured":
            return [
                [
                    name,
                    {
                        level: "yellow",
                        words: "was not tested: it is not in the configuration",
                        advice: `add its entry, or run 'kubectl delete node ${name}'`,
                    },
                ],
            ];
        case "not ready":
            return [[name, or("its Node is not Ready", status)]];
        case "pod unseen": {
            const words =
                "kubelet has just stopped, or its connection to the API server hangs, as it does with a wrong MTU";
            const advice = `if kubelet has stopped, run '${commandLine("repair", name)}'; else compare 'ip link' on this host with the others, and ${setMtu}`;
            return [[name, red(`its kubelet has not reported on a new pod within ${detail}`, { words, advice })]];
        }
        case "no pod":
            return [
                [
                    name,
                    or(
                        `a pod does not start: ${detail}`,
                        `${status}; if it has none, fix the error in 'journalctl -u kubelet' on this host`,
                    ),
                ],
            ];
        case "no probe":
            return [
                [
                    name,
                    {
                        level: "red",
                        words: `could not be tested: ${detail}`,
                        advice: `${status}; if it has none, run this again`,
                    },
                ],
            ];
        default:
            return [];
    }
}

function lostPackets(nodes: NodeResult[], network?: PodNetwork): Blame[] {
    const known = networkAddonNames.find((name) => name === network?.addon.name);
    const port = known
        ? `${known}'s port (${networkAddons[known].overlayPort} by default)`
        : "the traffic of the network add-on";
    const firewall = {
        words: `a firewall drops ${port}, or forwarded packets`,
        advice: "allow both between all nodes, on the hosts and in the network: docs/hosts.md, What pods need",
    };
    const formerNode = (name: string): Cause | undefined =>
        network?.unknownToFlannel?.includes(name)
            ? { words: "its Node was deleted and created again", advice: `run '${commandLine("repair", name)}'` }
            : undefined;
    const hasProblem = (name: string): boolean =>
        Boolean(formerNode(name) ?? network?.addon.problems.some(({ node }) => node === name));
    return faultyNodes(nodes, "failed", hasProblem).map(([name, paths]) => {
        const what = name
            ? `its pod exchanges no packets with the pods on ${othersOf(name, paths)}`
            : "pods on different nodes exchange no packets";
        return [
            name,
            red(`${what} (${paths[0].reason})`, problemOf(network?.addon, name) ?? formerNode(name) ?? firewall),
        ];
    });
}

function lostLargePackets(nodes: NodeResult[]): Blame[] {
    const mtus = new Map(nodes.map(({ name, mtu }) => [name, mtu ?? Number.NaN]));
    const all = [...mtus.values()];
    const usual = [...new Set(all)].find((mtu) => all.filter((one) => one === mtu).length > all.length / 2);
    // Without a majority, the smaller MTU is the suspect.
    const isOdd = (name: string, paths: Path[]): boolean =>
        usual
            ? (mtus.get(name) || usual) !== usual
            : paths.every((path) => (mtus.get(name) as number) < (mtus.get(otherEnd(name, path)) as number));
    return faultyNodes(nodes, "small", isOdd).map(([name, paths]) => {
        const [{ full, largest }] = paths;
        const between = name ? `its pod and the pods on ${othersOf(name, paths)}` : "pods on different nodes";
        if (largest === 0) {
            const cause = {
                words: "a firewall or a network policy drops UDP",
                advice: "allow it between pods, in the hosts' firewalls and in what 'kubectl get networkpolicies --all-namespaces' lists",
            };
            return [name, red(`TCP passes between ${between}, but UDP does not`, cause)];
        }
        const other = name && otherEnd(name, paths[0]);
        const others = usual ? `most nodes have ${usual}` : `that of ${other} has ${mtus.get(other)}`;
        return [
            name,
            red(`packets of ${full} bytes are lost between ${between}; ${largest} bytes pass`, {
                words:
                    name && isOdd(name, paths)
                        ? `its network interface has an MTU of ${mtus.get(name)}, and ${others}`
                        : "the pods' MTU is too large for the network between the nodes",
                advice: `${setMtu}; then reboot the nodes one at a time, which restarts the network add-on and the pods`,
            }),
        ];
    });
}

/**
 * Assigns each path with this result to a node: first to one with evidence against it, then to one where paths to several
 * nodes meet. Of the rest, each node gets those that it has tried; but if no path works, the cluster gets them.
 */
function faultyNodes(
    nodes: NodeResult[],
    result: ProbeResult["result"],
    isSuspect: (name: string, paths: Path[]) => boolean,
): [string, Path[]][] {
    const all = nodes.flatMap(({ name, probes }) =>
        probes.flatMap((probe) => (probe.peer ? [{ ...probe, from: name, peer: probe.peer }] : [])),
    );
    const open = new Set(all.filter((path) => path.result === result));
    const isEverywhere = nodes.length > 2 && open.size === all.length;
    const byNode = new Map<string, Path[]>();
    for (const path of open) {
        for (const name of [path.from, path.peer]) {
            byNode.set(name, [...(byNode.get(name) ?? []), path]);
        }
    }
    const ranked = [...byNode].sort(([, one], [, other]) => other.length - one.length);
    const faulty: [string, Path[]][] = [];
    const assign = (choose: (name: string, paths: Path[]) => Path[]): void => {
        for (const [name, paths] of ranked) {
            const chosen = choose(
                name,
                paths.filter((path) => open.has(path)),
            );
            if (chosen.length > 0) {
                faulty.push([name, chosen]);
            }
            for (const path of chosen) {
                open.delete(path);
            }
        }
    };
    assign((name, paths) => (isSuspect(name, paths) ? paths : []));
    if (isEverywhere) {
        return open.size > 0 ? [...faulty, ["", [...open]]] : faulty;
    }
    assign((name, paths) => (new Set(paths.map((path) => otherEnd(name, path))).size > 1 ? paths : []));
    assign((name, paths) => paths.filter(({ from }) => from === name));
    return faulty;
}

/** Judges the Service, DNS, the API server and the policy. Leaves out what follows from a failure that is reported already. */
function services(nodes: NodeResult[], network?: PodNetwork): Blame[] {
    const failure = ({ probes }: NodeResult, kind: Probe["kind"]): ProbeResult | undefined =>
        probes.find((probe) => probe.kind === kind && probe.result !== "ok");
    const paths = ({ probes }: NodeResult): ProbeResult[] => probes.filter(({ kind }) => kind === "pod");
    const isLost = ({ result }: ProbeResult): boolean => result === "failed";
    const isCutOff = (node: NodeResult): boolean => paths(node).length > 0 && paths(node).every(isLost);
    const losesPackets = nodes.some((node) => paths(node).some(isLost));
    const hasNoService = (node: NodeResult): boolean =>
        failure(node, "service")?.result === "failed" &&
        (!isCutOff(node) || problemOf(network?.kubeProxy, node.name) !== undefined);
    const proxy = network?.kubeProxy.state === "not used" ? "the replacement of kube-proxy" : "kube-proxy";
    const proxyLog =
        proxy === "kube-proxy"
            ? "'kubectl --namespace kube-system logs --selector k8s-app=kube-proxy --prefix'"
            : `the log of ${proxy}`;

    /** One finding for the cluster, if all nodes have it. */
    const blame = (
        kind: Probe["kind"],
        counts: (node: NodeResult) => boolean,
        words: string,
        causeOn: (name: string) => Cause,
    ): Blame[] => {
        const failing = nodes.filter((node) => failure(node, kind) && counts(node));
        const isEverywhere = nodes.length > 1 && failing.length === nodes.length;
        return (isEverywhere ? failing.slice(0, 1) : failing).map((node) => {
            const name = isEverywhere ? "" : node.name;
            const { reason } = failure(node, kind) as ProbeResult;
            return [
                name,
                red(
                    `${name ? "its pod" : "on all nodes, a pod"} ${words}${reason ? ` (${reason})` : ""}`,
                    causeOn(name),
                ),
            ];
        });
    };
    return [
        ...blame(
            "service",
            hasNoService,
            "does not reach a new Service",
            (name) =>
                problemOf(network?.kubeProxy, name) ?? {
                    words: `${proxy} does not update the node's rules, or net.bridge.bridge-nf-call-iptables is off`,
                    advice: `follow the advice of '${commandLine("status")}'; if it has none, fix the error in ${proxyLog}`,
                },
        ),
        ...blame(
            "service",
            (node) => failure(node, "service")?.result === "own" && !losesPackets,
            "reaches only itself through a Service",
            () => ({
                words: "packets with a translated address get a wrong checksum in the tunnel, or a firewall drops them",
                advice: "run 'ethtool --offload LINK tx-checksum-ip-generic off' on each node, for the link that 'ip link show type vxlan' lists; else see the firewall's rules in docs/hosts.md, What pods need",
            }),
        ),
        ...blame(
            "api",
            (node) => !hasNoService(node),
            "does not reach the API server",
            (name) =>
                problemOf(network?.kubeProxy, name) ?? {
                    words: "a firewall drops packets from pods to the API servers' port on the masters",
                    advice: "allow them: docs/hosts.md, What pods need",
                },
        ),
        ...blame(
            "policy",
            () => true,
            "is not stopped by a NetworkPolicy",
            (name) =>
                problemOf(network?.policies, name) ??
                (network?.addon.name === "flannel" && !network.policies
                    ? {
                          words: "no agent enforces policies beside flannel",
                          advice: "set 'network.policies: true', and run 'pulumi up --refresh'",
                      }
                    : {
                          words: "the network add-on or its agent does not enforce policies",
                          advice: `follow the advice of '${commandLine("status")}'; if it has none, see the log of the add-on's pod on this node`,
                      }),
        ),
        ...blame(
            "dns",
            (node) => !hasNoService(node) && (!isCutOff(node) || problemOf(network?.dns, "") !== undefined),
            "does not resolve the name of a Service",
            (name) =>
                problemOf(network?.dns, "") ??
                (losesPackets
                    ? {
                          words: "the pods of DNS are on nodes that it does not reach",
                          advice: "follow the advice for the lost packets between the pods first",
                      }
                    : name
                      ? {
                            words: "a firewall drops port 53, or kubelet's clusterDNS is wrong",
                            advice: `allow port 53 (UDP and TCP) from its pods; if clusterDNS in /var/lib/kubelet/config.yaml was changed on this host, run '${commandLine("repair", name)}'`,
                        }
                      : {
                            words: "the DNS server does not reach the API server or has another domain, or port 53 is blocked",
                            advice: "'kubectl --namespace kube-system logs --selector k8s-app=kube-dns' says why; correct the domain with 'kubectl --namespace kube-system edit configmap coredns', or allow port 53 and the API servers' port from pods",
                        }),
        ),
    ];
}

/** What `status` reports for a node, or else for the cluster. */
function problemOf(part: NetworkPart | undefined, name: string): Cause | undefined {
    const problem =
        part?.problems.find(({ node }) => node === name) ?? part?.problems.find(({ node }) => node === undefined);
    return problem && { words: problem.words.replace(/^has /, "it has "), advice: problem.advice };
}

const otherEnd = (name: string, { from, peer }: Path): string => (from === name ? peer : from);

const othersOf = (name: string, paths: Path[]): string =>
    [...new Set(paths.map((path) => otherEnd(name, path)))].sort().join(", ");

function red(symptom: string, { words, advice }: Cause): Finding {
    return { level: "red", words: `${symptom}. Likely cause: ${words}`, advice };
}
