import { isIPv4 } from "node:net";
import { parse } from "yaml";
import { isUsersTaint } from "../../components/hostReport/nodeDifferences";
import { isTree, merge, type Tree } from "../../config/defaults/merge";
import { clusterConfig } from "../../config/schema/cluster";
import { apiServerPort } from "../../config/schema/formats";
import { isBuilt, newestMinor, oldestMinor } from "../../config/schema/kubernetesVersions";
import type { Taint } from "../../config/schema/pool";
import type { Finding } from "../findings";
import type { Host } from "./configuration";
import type { Lines } from "./logins";
import { endpointAdvice, hasEndpoint, type Request, withPort } from "./request";
import type { Target } from "./target";

interface Node {
    name: string;
    role: "master" | "worker";
    isReady: boolean;
    /** "containerd://2.3.3" */
    runtime: string;
    version: string;
    address?: string;
    /** Without those that Kubernetes sets itself. */
    taints: Taint[];
}

/** What one master says about itself and its cluster (hosts/discover/cluster.sh). */
export interface RunningCluster {
    findings: Finding[];
    /** Of this master's API server. */
    address: string;
    port: number;
    version: string;
    nodes: Node[];
    configuration: Tree;
    kubelet: Tree;
}

export function parseCluster(lines: Lines): RunningCluster {
    const all = (kind: string): Lines => lines.filter(([first]) => first === kind).map((line) => line.slice(1));
    const document = (kind: string): Tree =>
        parse(
            all(kind)
                .map((line) => line.join("\t"))
                .join("\n"),
        ) ?? {};
    return {
        findings: (["red", "yellow"] as const).flatMap((level) =>
            // The advice is that of the inspection in `pulumi up`.
            all(level).map(([words, advice = ""]) => ({
                level,
                words,
                advice: advice.replace("'pulumi up' again", "this again"),
            })),
        ),
        address: all("address")[0]?.[0] ?? "",
        port: Number(all("port")[0]?.[0] ?? apiServerPort),
        version: all("version")[0]?.[0] ?? "",
        nodes: all("node").map(([name, role, ready, runtime, version, addresses = "", taints]) => ({
            name,
            role: role as Node["role"],
            isReady: ready === "True",
            runtime,
            version: version.replace(/^v/, ""),
            address: addresses.split(" ").find(isIPv4),
            taints: (JSON.parse(taints || "[]") as Taint[])
                .filter(({ key }) => isUsersTaint(key))
                .map(({ key, value, effect }) => ({ key, ...(value && { value }), effect })),
        })),
        configuration: document("cluster"),
        kubelet: document("kubelet"),
    };
}

/** The hosts and settings that adopt a cluster, and what stands in the way. */
export interface Adoption extends Request {
    findings: Finding[];
}

/**
 * @param request its hosts have been asked. Those that are no nodes yet will join
 * @param login for the nodes that the request does not name
 */
export function adoptionOf(cluster: RunningCluster, request: Request, login: Omit<Target, "host">): Adoption {
    const findings = [...cluster.findings];
    if (cluster.nodes.length === 0) {
        const unread: Finding = { level: "red", words: "the cluster has no nodes", advice: "check that kubelet runs" };
        return { ...request, findings: findings.some(({ level }) => level === "red") ? findings : [unread] };
    }
    const red = (words: string, advice: string): number => findings.push({ level: "red", words, advice });
    if (!isBuilt(cluster.version)) {
        red(
            `Kubernetes ${cluster.version} is not one of 1.${oldestMinor} to 1.${newestMinor}`,
            "upgrade it with kubeadm, or update kubeadm-ha",
        );
    }
    const { controlPlaneEndpoint: endpoint, networking } = cluster.configuration;
    if (Object.values(isTree(networking) ? networking : {}).some((value) => String(value).includes(":"))) {
        red("the cluster has IPv6 networks", "only IPv4 clusters can be adopted");
    }
    if ((cluster.kubelet.cgroupDriver ?? "systemd") !== "systemd") {
        red(
            `kubelet has the cgroup driver ${cluster.kubelet.cgroupDriver}`,
            "change it to systemd (kubernetes.io, Configuring a cgroup driver)",
        );
    }
    let settings = merge(request.settings, settingsOf(cluster));
    if (hasEndpoint(request)) {
        const words = `the cluster has the endpoint ${endpoint}, and will get the one that you have named`;
        if (endpoint && withPort(String(endpoint), cluster.port) !== settings.endpoint) {
            findings.push({ level: "yellow", words, advice: "" });
        }
    } else if (endpoint) {
        settings = { ...settings, endpoint: withPort(String(endpoint), cluster.port) };
    } else {
        red(
            "the cluster has no controlPlaneEndpoint, so no other master can join; the adoption gives it one",
            endpointAdvice,
        );
    }
    const named = new Set(request.hosts);
    const nodes = cluster.nodes.flatMap((node): Host[] => {
        const { name, role, address = "", taints } = node;
        const host = request.hosts.find(
            ({ role, told }) => role !== "load-balancer" && told?.addresses.includes(address),
        );
        named.delete(host as Host);
        if (host && host.role !== role) {
            red(`${host.target.host} is the ${role} ${name} of the cluster`, `name it with --${role}`);
        }
        const way = host?.target.host;
        if (way && way !== address && endpoint && withPort(String(endpoint), cluster.port).startsWith(`${way}:`)) {
            red(
                `${way} is the endpoint, which can move to another master`,
                `name ${name} by its own address, ${address}`,
            );
        }
        const obstacle = obstacleOf(node, cluster.version);
        if (obstacle && role === "worker" && !host) {
            findings.push({
                level: "yellow",
                words: `worker ${name} ${obstacle.words}, so it is left out, and stays a node`,
                advice: `${obstacle.advice}, then add it to the stack file`,
            });
            return [];
        }
        if (obstacle) {
            red(`${role} ${name} ${obstacle.words}`, obstacle.advice);
        } else if (/^containerd:\/\/[01]\./.test(node.runtime) && (settings.containerd as Tree)?.upgrade !== true) {
            red(
                `${role} ${name} runs ${node.runtime}, which is older than 2.0`,
                "put 'containerd: { upgrade: true }' into a file for --settings: 'pulumi up' then upgrades one drained node at a time",
            );
        }
        return [{ role, target: { ...login, host: address }, ...host, node: { name, address, taints } }];
    });
    if (named.has(request.hosts[0])) {
        red("no Node has an address of this host", "check that its kubelet runs");
    }
    return { hosts: [...nodes, ...named], settings, findings, otherNodes: cluster.nodes.map(({ name }) => name) };
}

function obstacleOf(
    { isReady, runtime, version, address }: Node,
    ofCluster: string,
): Omit<Finding, "level"> | undefined {
    if (!isReady) {
        return { words: "is not Ready", advice: "repair it" };
    }
    if (!runtime.startsWith("containerd://")) {
        return { words: `runs ${runtime}`, advice: "change its container runtime to containerd" };
    }
    if (version !== ofCluster) {
        return { words: `has kubelet ${version}`, advice: `bring it to ${ofCluster} with kubeadm` };
    }
    return address ? undefined : { words: "has no IPv4 address", advice: "give it one" };
}

/** The settings that must match those of the cluster (`weigh` in hosts/lib/core/comparison.sh), without defaults. */
function settingsOf({ version, port, configuration }: RunningCluster): Tree {
    const { cni: _, ...network } = clusterConfig.shape.network.parse({});
    const clusterConfiguration = differing(configuration, {
        clusterName: "kubernetes",
        imageRepository: "registry.k8s.io",
    });
    const kubeadm = {
        ...(port !== apiServerPort && { bindPort: port }),
        ...(Object.keys(clusterConfiguration).length > 0 && { clusterConfiguration }),
    };
    return {
        kubernetesVersion: version,
        network: { cni: "none", ...differing((configuration.networking ?? {}) as Tree, network) },
        ...(Object.keys(kubeadm).length > 0 && { kubeadm }),
    };
}

function differing(values: Tree, defaults: Tree): Tree {
    const keys = Object.keys(defaults).filter((key) => values[key] && values[key] !== defaults[key]);
    return Object.fromEntries(keys.map((key) => [key, values[key]]));
}
