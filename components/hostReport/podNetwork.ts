import type { ClusterPlan } from "../../config/clusterPlan";
import { commandLine } from "../../config/commandLine";
import {
    addonOfAgent,
    type NetworkAddonName,
    namedAddon,
    networkAddonNames,
    networkAddons,
} from "../../config/networkAddons";
import { type Finding, fieldsOf, inAMinute, type Level, red, yellow } from "./finding";
import type { HostAnswer, NodeAnswer, PodAnswer, WorkloadAnswer } from "./hostAnswer";
import { policiesOf } from "./networkPolicies";
import { isKnownToFlannel } from "./nodeDifferences";

/** The workloads that pods need to reach each other, Services and names. */
export interface PodNetwork {
    addon: NetworkPart;
    kubeProxy: NetworkPart;
    dns: NetworkPart;
    /** What enforces NetworkPolicies beside flannel. */
    policies?: NetworkPart;
    /** The Nodes that flannel has not seen since they were created. That is no problem while it starts. */
    unknownToFlannel?: string[];
}

export interface NetworkPart {
    /** "flannel", "kube-proxy", "CoreDNS". An add-on without a record has the names of its DaemonSets. */
    name: string;
    /** "not used": the cluster lacks it on purpose. "not found": an add-on need not be a DaemonSet. */
    state: "installed" | "missing" | "not used" | "not found";
    /** Numbers of pods. */
    ready: number;
    desired: number;
    problems: NetworkProblem[];
}

export interface NetworkProblem extends Finding {
    /** Undefined if it is a problem of the whole cluster. */
    node?: string;
}

/** Milliseconds in which a new pod may still pull its image and start. */
const startTime = 120_000;

/** What kubelet and containerd say of a container that ends again and again. */
const crashes = ["CrashLoopBackOff", "Error", "OOMKilled", "StartError", "RunContainerError"];

/** An init container may have failed, and kubectl would stop at one that has not started. */
const ofAllContainers = "--all-containers --ignore-errors";

/** Judges what a master has listed (hosts/status/cluster.sh). */
export function podNetworkOf(plan: ClusterPlan, answer: HostAnswer, now: number): PodNetwork {
    const found = inUse(answer.workloads.filter(({ part }) => part === "addon")).map(({ name }) => addonOfAgent(name));
    const known = namedAddon(plan.network.cni) ?? found.find(Boolean);
    const withCauses = (part: NetworkPart, kind: WorkloadAnswer["part"], more: NetworkProblem[] = []): NetworkPart => ({
        ...part,
        problems: [...part.problems, ...refusedPods(kind, answer), ...more],
    });
    const unknownToFlannel = answer.nodes.filter((node) => known === "flannel" && !isKnownToFlannel(node));
    const policies = policiesOf(plan, known, answer, (pod) => levelOf(pod, now) === "yellow");
    return {
        ...(policies && { policies }),
        ...(unknownToFlannel.length > 0 && { unknownToFlannel: unknownToFlannel.map(({ name }) => name) }),
        addon: withCauses(addonOf(known, answer, now), "addon", podsWithoutNetwork(answer, now)),
        kubeProxy: withCauses(kubeProxyOf(plan, known, answer, now), "proxy"),
        dns: withCauses(dnsOf(plan, answer, now), "dns"),
    };
}

/** Names what refuses the pods that a workload still lacks, such as an admission webhook. */
function refusedPods(part: WorkloadAnswer["part"], answer: HostAnswer): Finding[] {
    return answer.workloads
        .filter((one) => one.part === part && Math.max(one.ready, podsOf([one], answer).length) < one.desired)
        .flatMap(({ namespace, name }) => {
            const own = answer.refusals?.filter(
                (one) => one.namespace === namespace && `${one.name}-`.startsWith(`${name}-`),
            );
            const advice = `repair that webhook or policy, or exempt the namespace ${namespace} from it; 'kubectl get validatingwebhookconfigurations,mutatingwebhookconfigurations,validatingadmissionpolicybindings' lists them`;
            return (own ?? [])
                .slice(-1)
                .map(({ message }) => yellow(`the pods of ${name} are refused: ${message}`, advice));
        });
}

/** One problem for each node. */
function podsWithoutNetwork({ sandboxes = [] }: HostAnswer, now: number): NetworkProblem[] {
    const newestFirst = [...sandboxes].sort((one, other) => other.created.localeCompare(one.created));
    return [...new Map(newestFirst.map((pod) => [pod.node, pod])).values()].map(({ name, node, created, message }) => {
        const isNew = now - Date.parse(created) < startTime;
        return {
            node,
            level: isNew ? "yellow" : "red",
            words: `its pod ${name} cannot get a network: ${message}`,
            // A node is Ready before flannel has started and written this file.
            ...fieldsOf(isNew && message.includes("subnet.env") ? inAMinute : adviceOnSandbox(node, message)),
        };
    });
}

function adviceOnSandbox(node: string, message: string): string {
    // Source: containernetworking/plugins, bridge.go (ensureAddr)
    return message.includes("already has an IP address different from")
        ? `run '${commandLine("repair", node)}'`
        : `move files of other network add-ons out of /etc/cni/net.d on this host, or delete the pod of its add-on, which starts it again: 'kubectl get pods --all-namespaces --field-selector spec.nodeName=${node}' lists it`;
}

/** A former add-on may be left with a selector that no node has. */
function inUse(workloads: WorkloadAnswer[]): WorkloadAnswer[] {
    const scheduled = workloads.filter(({ desired }) => desired > 0);
    return scheduled.length > 0 ? scheduled : workloads;
}

function addonOf(known: NetworkAddonName | undefined, answer: HostAnswer, now: number): NetworkPart {
    const agents = inUse(
        answer.workloads.filter(({ part, name }) => part === "addon" && (!known || addonOfAgent(name) === known)),
    );
    if (agents.length === 0) {
        return known
            ? absent(known, "missing", [red(`the network add-on ${known} is missing`, "run 'pulumi up --refresh'")])
            : absent("add-on", "not found", leftBehind(answer.facts["cni-file"]));
    }
    const part = onEveryNode(known ?? agents.map(({ name }) => name).join(" and "), agents, answer, now);
    const controllers = known ? networkAddons[known].controllers.map(({ name }) => name) : [];
    const stopped = answer.workloads
        .filter((one) => controllers.includes(one.name) || (one.part === "addon" && !agents.includes(one)))
        .filter(({ ready, desired }) => ready === 0 && desired > 0)
        .map((one) => yellow(`${one.name}, a part of the pod network, has no ready pod`, describe(one)));
    return { ...part, problems: [...part.problems, ...stopped] };
}

/** Nodes stay Ready after their add-on was deleted, because its file stays. */
function leftBehind(cniFile: string): Finding[] {
    return networkAddonNames
        .filter((name) => networkAddons[name].cniFile === cniFile)
        .map((name) =>
            yellow(
                `pods get their network from ${name} (/etc/cni/net.d/${cniFile}), but the cluster has no DaemonSet of it`,
                "install it again, or install another add-on and remove that file from all nodes",
            ),
        );
}

function kubeProxyOf(
    plan: ClusterPlan,
    addon: NetworkAddonName | undefined,
    answer: HostAnswer,
    now: number,
): NetworkPart {
    const name = "kube-proxy";
    const own = answer.workloads.filter(({ part }) => part === "proxy");
    if (own.some(({ desired }) => desired > 0)) {
        return onEveryNode(name, own, answer, now);
    }
    const { "cilium-replaces-proxy": replaced, "proxy-settings": settings } = answer.facts;
    if (isLeftOut(plan, "proxy", name) || ["true", "strict"].includes(replaced)) {
        return absent(name, "not used", []);
    }
    const words = `kube-proxy ${own.length > 0 ? "runs on no node" : "is missing"}`;
    const advice = own.length > 0 ? `correct its nodeSelector with ${edit(own[0])}` : reinstall(name);
    if (addon === "flannel" || (addon === "cilium" && replaced === "false")) {
        return absent(name, "missing", [red(`${words}, so new and changed Services do not work`, advice)]);
    }
    // Other add-ons may do its work. People then delete its ConfigMap, too, or give its DaemonSet a selector that no node has.
    return own.length === 0 && settings
        ? absent(name, "missing", [
              yellow(
                  words,
                  `if the add-on replaces it, delete its ConfigMap, too ('kubectl --namespace kube-system delete configmap kube-proxy'); else ${advice}`,
              ),
          ])
        : absent(name, "not used", []);
}

function dnsOf(plan: ClusterPlan, answer: HostAnswer, now: number): NetworkPart {
    const own = answer.workloads.filter(({ part }) => part === "dns");
    const name = own.length === 0 || own.some((one) => one.name === "coredns") ? "CoreDNS" : own[0].name;
    const counts = countsOf(own);
    if (counts.desired === 0) {
        const hasService = answer.facts["dns-service"] !== undefined;
        if (isLeftOut(plan, "dns", "coredns") || answer.facts["dns-endpoint"] || (plan.adopted && !hasService)) {
            return absent(name, "not used", []);
        }
        const words = `${name} ${own.length > 0 ? "is scaled to zero" : "is missing"}`;
        const advice =
            own.length > 0
                ? `run 'kubectl --namespace kube-system scale deployment ${own[0].name} --replicas 2'`
                : reinstall("coredns");
        return absent(name, "missing", [
            hasService
                ? red(`${words}, so pods resolve no names`, advice)
                : yellow(
                      words,
                      `if another DNS server replaces it, set kubeadm.clusterConfiguration.dns.disabled; else ${advice}`,
                  ),
        ]);
    }
    const pods = podsOf(own, answer);
    // One pod is enough, unless another crashes. Another may wait for a second node.
    const failing = pods.filter((pod) => pod.node && pod.state === "unready" && levelOf(pod, now) === "red");
    const problems =
        counts.ready === 0
            ? [noReadyPod(name, own[0], pods, now)]
            : failing.map(
                  (pod): NetworkProblem => ({
                      ...podProblem(name, pod, now),
                      level: crashes.includes(pod.reason) ? "red" : "yellow",
                  }),
              );
    return { name, state: "installed", ...counts, problems };
}

/** Judges DaemonSets of which each node needs a pod. */
function onEveryNode(name: string, workloads: WorkloadAnswer[], answer: HostAnswer, now: number): NetworkPart {
    const counts = countsOf(workloads);
    const pods = podsOf(workloads, answer);
    if (counts.ready === 0) {
        return { name, state: "installed", ...counts, problems: [noReadyPod(name, workloads[0], pods, now)] };
    }
    const unready = new Set(
        answer.nodes.filter(({ conditions }) => !conditions.includes("Ready")).map((node) => node.name),
    );
    // If kubelet is silent, Kubernetes marks all its pods as not ready, although they may run.
    const failing = pods.filter((pod) => pod.node && pod.state !== "ready" && (pod.reason || !unready.has(pod.node)));
    const covered = new Set(pods.map(({ node }) => node));
    const isEverywhere = workloads.some(({ ready }) => ready >= answer.nodes.length);
    const lacking = isEverywhere ? [] : answer.nodes.filter((node) => !covered.has(node.name));
    return {
        name,
        state: "installed",
        ...counts,
        problems: [
            ...failing.map((pod) => podProblem(name, pod, now)),
            ...lacking.map((node) => ({ node: node.name, ...noPod(name, workloads[0], node) })),
        ],
    };
}

function noPod(name: string, workload: WorkloadAnswer, { taints }: NodeAnswer): Finding {
    // Every DaemonSet tolerates these two: https://kubernetes.io/docs/concepts/workloads/controllers/daemonset/#taints-and-tolerations
    const evicting = taints.find(
        (taint) => taint.endsWith(":NoExecute") && !/^node\.kubernetes\.io\/(not-ready|unreachable):/.test(taint),
    );
    return name === "flannel" && evicting
        ? yellow(
              `has no pod of flannel, which does not tolerate its taint ${evicting}`,
              "if pods on this node need the pod network, give the taint the effect NoSchedule in the stack file, and run 'pulumi up'",
          )
        : red(
              `has no pod of ${name}`,
              `the DaemonSet must select the Node's labels and tolerate its taints: correct those in the stack file and run 'pulumi up', or the DaemonSet with ${edit(workload)}`,
          );
}

function noReadyPod(name: string, workload: WorkloadAnswer, pods: PodAnswer[], now: number): Finding {
    const reasons = [...new Set(pods.map((pod) => (pod.node ? pod.reason : "not scheduled")))].filter(Boolean);
    return pods.length > 0 && pods.every((pod) => levelOf(pod, now) === "yellow")
        ? yellow(`${name} is starting`, inAMinute)
        : red(`${name} has no ready pod${reasons.length > 0 ? `: ${reasons.join(", ")}` : ""}`, describe(workload));
}

function podProblem(name: string, pod: PodAnswer, now: number): NetworkProblem {
    const kubectl = `kubectl --namespace ${pod.workload.split("/")[0]}`;
    const advice = `'${kubectl} describe pod ${pod.name}' and '${kubectl} logs ${pod.name} ${ofAllContainers}' say why; fix that, then run '${kubectl} delete pod ${pod.name}'`;
    const finding =
        levelOf(pod, now) === "red"
            ? red(`its pod of ${name} is not ready${pod.reason && `: ${pod.reason}`}`, advice)
            : yellow(`its pod of ${name} is ${pod.state === "ending" ? "ending" : "starting"}`, inAMinute);
    return { node: pod.node, ...finding };
}

/** @param pod one that is not ready */
function levelOf({ state, reason, created }: PodAnswer, now: number): Level {
    const isNew =
        ["", "ContainerCreating", "PodInitializing"].includes(reason) && now - Date.parse(created) < startTime;
    return state === "ending" || isNew ? "yellow" : "red";
}

/** Whether the settings tell kubeadm not to install one of its add-ons. */
function isLeftOut({ kubeadm }: ClusterPlan, setting: "dns" | "proxy", phase: string): boolean {
    const skipped = kubeadm.initConfiguration.skipPhases ?? [];
    return (
        kubeadm.clusterConfiguration[setting]?.disabled === true ||
        skipped.includes("addon") ||
        skipped.includes(`addon/${phase}`)
    );
}

function podsOf(workloads: WorkloadAnswer[], { pods }: HostAnswer): PodAnswer[] {
    return pods.filter(({ workload }) => workloads.some(({ namespace, name }) => workload === `${namespace}/${name}`));
}

function countsOf(workloads: WorkloadAnswer[]): Pick<NetworkPart, "ready" | "desired"> {
    const sum = (key: "ready" | "desired"): number => workloads.reduce((all, one) => all + one[key], 0);
    return { ready: sum("ready"), desired: sum("desired") };
}

function absent(name: string, state: NetworkPart["state"], problems: NetworkProblem[]): NetworkPart {
    return { name, state, ready: 0, desired: 0, problems };
}

function describe({ kind, namespace, name }: WorkloadAnswer): string {
    const kubectl = `kubectl --namespace ${namespace}`;
    const workload = `${kind.toLowerCase()}/${name}`;
    return `'${kubectl} describe ${workload}' and '${kubectl} logs ${workload} ${ofAllContainers}' say why; correct that in its settings, or with '${kubectl} edit ${workload}'`;
}

function edit({ kind, namespace, name }: WorkloadAnswer): string {
    return `'kubectl --namespace ${namespace} edit ${kind.toLowerCase()}/${name}'`;
}

function reinstall(phase: string): string {
    return `run 'kubeadm init phase addon ${phase} --config /etc/kubeadm-ha/kubeadm.yaml' on a master`;
}
