import type { ClusterPlan } from "../../config/clusterPlan";
import { commandLine } from "../../config/commandLine";
import { hasPolicyAgent, type NetworkAddonName, policyAgent } from "../../config/networkAddons";
import { type Finding, inAMinute, yellow } from "./finding";
import { type HostAnswer, type PodAnswer, wordsOf } from "./hostAnswer";

type Problem = Finding & { node?: string };

/** A part of the pod network. */
interface AgentStatus {
    name: string;
    state: "installed" | "missing";
    ready: number;
    desired: number;
    problems: Problem[];
}

type Cause = Pick<Finding, "words" | "advice">;

const { name, namespace, image } = policyAgent;
const kubectl = `kubectl --namespace ${namespace}`;

/** Both `status` and `check` find that. */
export const withoutQueue: Cause = {
    words: "the kernel has no module nft_queue",
    advice: "install the kernel's additional modules, or boot the distribution's standard kernel; to do without NetworkPolicies, set 'network.policies: false'",
};

/**
 * Judges whether NetworkPolicies are enforced beside flannel. That is red as soon as the cluster has one. Undefined if there is
 * nothing to tell: another add-on or agent is in charge, or the cluster has neither the agent nor a policy.
 * @param isStarting whether a pod that is not ready may only need more time
 */
export function policiesOf(
    plan: ClusterPlan,
    addon: NetworkAddonName | undefined,
    answer: HostAnswer,
    isStarting: (pod: PodAnswer) => boolean,
): AgentStatus | undefined {
    const agent = answer.workloads.find(({ part }) => part === "policies");
    const policies = Number(answer.facts.policies ?? 0);
    if (!agent?.desired) {
        if (addon !== "flannel" || policies === 0 || answer.facts["other-policy-agent"]) {
            return undefined;
        }
        const { words, advice } = whyNoAgent(plan, agent !== undefined);
        const which = policies === 1 ? "NetworkPolicy is" : `${policies} NetworkPolicies are`;
        const problem: Finding = { level: "red", words: `the cluster's ${which} not enforced: ${words}`, advice };
        return { name, state: "missing", ready: 0, desired: 0, problems: [problem] };
    }
    const { ready, desired } = agent;
    const nodes = ready < desired ? answer.nodes.filter(({ conditions }) => conditions.includes("Ready")) : [];
    const problems = nodes.flatMap(({ name: node }): Problem[] => {
        const pod = answer.pods.find((one) => one.workload === `${namespace}/${name}` && one.node === node);
        const lacksQueue = wordsOf(answer.facts["without-queue"]).includes(node);
        if (pod?.state === "ready") {
            return [];
        }
        if (pod && !lacksQueue && isStarting(pod)) {
            return [{ node, ...yellow(`${name} is starting`, inAMinute) }];
        }
        const { words, advice } = lacksQueue ? withoutQueue : whyNotReady(plan, pod);
        const level = policies > 0 ? "red" : "yellow";
        return [{ node, level, words: `NetworkPolicies are not enforced: ${words}`, advice }];
    });
    const isEverywhere = problems.length >= desired && problems.every(({ words }) => words === problems[0].words);
    const ofCluster = problems.slice(0, 1).map(({ node: _, ...finding }) => finding);
    return { name, state: "installed", ready, desired, problems: isEverywhere ? ofCluster : problems };
}

function whyNoAgent({ network }: ClusterPlan, isHeldBack: boolean): Cause {
    const review = "check that 'kubectl get networkpolicies --all-namespaces' allows what your applications need";
    const turnOn = `${review}; then set 'network.policies: true', and run 'pulumi up'`;
    if (network.cni !== "flannel") {
        return { words: "flannel does not do that", advice: `${review}; then install ${name} beside your flannel` };
    }
    if (!hasPolicyAgent(network)) {
        return { words: "network.policies is false", advice: turnOn };
    }
    return isHeldBack
        ? { words: `${name} is held back, because it could cut traffic that works today`, advice: turnOn }
        : { words: `${name} is missing`, advice: `${turnOn.slice(0, -1)} --refresh'` };
}

function whyNotReady({ packages, kubernetesVersion }: ClusterPlan, pod?: PodAnswer): Cause {
    if (!/^(ErrImagePull|ImagePullBackOff)$/.test(pod?.reason ?? "")) {
        return {
            words: `${name} has no ready pod${pod?.reason ? ` (${pod.reason})` : ""}`,
            advice: `'${kubectl} describe daemonset/${name}' and '${kubectl} logs --selector app=${name} --prefix' say why`,
        };
    }
    return {
        words: `the image ${image} cannot be pulled`,
        advice:
            packages.source === "bundle"
                ? `the bundle lacks it: make one with '${commandLine("bundle", `${kubernetesVersion} --output NEW-FOLDER`)}', set its 'packages', and run 'pulumi up'`
                : "let the nodes reach that registry, or set a mirror for it under 'containerd'",
    };
}
