import { strict as assert } from "node:assert";
import { inOrder } from "../../../cli/findings";
import { placesOf } from "../../../components/hostFiles/places";
import { statusOf } from "../../../components/hostReport/clusterStatus";
import { parseAnswer } from "../../../components/hostReport/hostAnswer";
import { problemsOf } from "../../../components/hostReport/problems";
import { planCluster } from "../../../config/clusterPlan";
import { policyAgent } from "../../../config/networkAddons";
import type { ClusterConfig } from "../../../config/schema/cluster";
import { smallCluster } from "../../support/configs/examples";

type Case = [title: string, lines: string[], problems: string[], network?: ClusterConfig["network"]];

describe("status of NetworkPolicies", () => {
    const now = Date.parse("2027-01-01T00:00:00Z");
    const nodes = ["m1", "m2", "m3", "w1"];
    const flannel = "workload addon DaemonSet kube-flannel kube-flannel-ds 4 4";
    const withPolicy = [flannel, "fact policies 1"];
    const agent = (desired: number, ready: number): string =>
        `workload policies DaemonSet kube-flannel kube-network-policies ${desired} ${ready}`;
    const pod = (node: string, reason = ""): string =>
        `pod kube-flannel/kube-network-policies p ${node} ${reason ? "unready" : "ready"} 2026-12-31T23:59:50Z ${reason}`;
    const unpulled = [agent(4, 0), ...nodes.map((node) => pod(node, "ErrImagePull"))];
    const starting = [agent(4, 3), ...nodes.map((node) => pod(node, node === "w1" ? "PodInitializing" : ""))];
    const unenforced = (cause: string): string[] => [`red : the cluster's NetworkPolicy is not enforced: ${cause}`];
    const noImage = `: NetworkPolicies are not enforced: the image ${policyAgent.image} cannot be pulled`;

    const cases: Case[] = [
        ["neither an agent nor a policy", [flannel], []],
        ["an enforced policy", [...withPolicy, agent(4, 4)], []],
        ["a policy without the agent", withPolicy, unenforced("kube-network-policies is missing")],
        [
            "a policy that is older than the agent",
            [...withPolicy, agent(0, 0)],
            unenforced("kube-network-policies is held back, because it could cut traffic that works today"),
        ],
        ["a policy after the opt-out", withPolicy, unenforced("network.policies is false"), { policies: false }],
        ["a policy with the user's flannel", withPolicy, unenforced("flannel does not do that"), { cni: "none" }],
        ["a policy with the user's agent", [...withPolicy, "fact other-policy-agent kube-router"], []],
        [
            "a policy with Cilium",
            ["workload addon DaemonSet kube-system cilium 4 4", "fact policies 1"],
            [],
            { cni: "none" },
        ],
        ["an agent without its image", [flannel, ...unpulled], [`yellow ${noImage}`]],
        ["a policy, and an agent without its image", [...withPolicy, ...unpulled], [`red ${noImage}`]],
        ["an agent that starts", [...withPolicy, ...starting], ["yellow w1: kube-network-policies is starting"]],
        [
            "a kernel that cannot enforce a policy",
            [...withPolicy, ...starting, "fact without-queue w1"],
            ["red w1: NetworkPolicies are not enforced: the kernel has no module nft_queue"],
        ],
    ];
    for (const [title, lines, problems, network] of cases) {
        it(`has ${problems.length} problems for ${title}`, () => {
            const plan = planCluster(smallCluster({ network }));
            const all = [...nodes.map((node) => `node ${node} v1.37.2    Ready`), ...lines, "fact pod-network read"];
            const answer = parseAnswer(all.join("\n").replaceAll(" ", "\t"));
            const status = statusOf(
                "s",
                plan,
                placesOf(plan).map((place) => ({ ...place, answer })),
                now,
            );
            const found = inOrder(problemsOf(status, now)).map(
                ({ level, name, words }) => `${level} ${name}: ${words}`,
            );
            assert.deepEqual(
                found.filter((line) => /polic/i.test(line)),
                problems,
            );
        });
    }
});
