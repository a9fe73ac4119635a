import { setTimeout as sleep } from "node:timers/promises";
import { placesOf } from "../../components/hostFiles/places";
import { type ClusterStatus, networkParts } from "../../components/hostReport/clusterStatus";
import { isTransient } from "../../components/hostReport/finding";
import { isLacking } from "../../components/hostReport/nodeDifferences";
import type { NetworkProblem } from "../../components/hostReport/podNetwork";
import { problemsOf } from "../../components/hostReport/problems";
import { AnyMaster } from "../../components/ssh/anyMaster";
import type { Login } from "../../components/ssh/runOnHosts";
import { confirm } from "../confirm";
import { exitStatusOf, findingsInWords } from "../findings";
import { runStep } from "../hostSteps";
import { type ClusterHosts, hostsInState } from "../stack/clusterHosts";
import type { ClusterInState } from "../stack/clusterInState";
import { onlyCluster, type Stack } from "../stack/stack";
import { statusWith } from "../stack/statusWith";
import { readDifferences } from "./differences";
import { repairHosts } from "./hosts";
import { restoreNode } from "./nodes";
import { planInWords, planRepairs, problemsAfter, type RepairPlan } from "./plan";

/** Seconds in which the pods of repaired hosts may still start. */
const settleSeconds = 120;

export async function run(
    stack: Stack,
    { yes, dryRun }: { yes?: boolean; dryRun?: boolean },
    names: string[],
): Promise<number> {
    if (!dryRun) {
        stack.requireNoOtherRun();
    }
    const cluster = onlyCluster(await stack.clusters(console.error));
    const last = hostsInState(cluster);
    refuseUnknown(names, last);
    const configured = configuredHosts(stack) ?? last; // from here on, the console masks the stack's secrets
    const before = await statusWith(stack, last);
    const plan = planRepairs(before, names);
    console.log(planInWords(plan, await readDifferences(plan.repairs, last)));
    if (dryRun && plan.repairs.length > 0) {
        console.log("\nNothing was changed. To repair, run this again without --dry-run.");
    }
    if (dryRun || plan.repairs.length === 0) {
        return exitStatusOf(problemsOf(await statusWith(stack, configured)));
    }
    if (!yes) {
        if (!(await confirm())) {
            console.log("Nothing was changed.");
            return exitStatusOf(problemsOf(before));
        }
        stack.requireNoOtherRun();
    }
    console.log();
    const failed = await repairHosts(plan.repairs, before, cluster, { runStep, say: console.log });
    await restoreNodes(plan, await statusWith(stack, last), cluster, last);
    const problems = problemsAfter(failed, await settledStatus(stack, configured, before));
    const findings = findingsInWords(problems);
    console.log(
        ["", findings.length > 0 ? "The status has these findings now:" : "The status is green.", ...findings].join(
            "\n",
        ),
    );
    return exitStatusOf(problems);
}

function refuseUnknown(names: string[], { plan }: ClusterHosts): void {
    const known = placesOf(plan).map(({ name }) => name);
    const unknown = names.filter((name) => !known.includes(name));
    if (unknown.length > 0) {
        throw new Error(
            `The last 'pulumi up' has no host ${unknown.join(", ")} in use. Nothing was changed. Its hosts: ${known.join(", ")}`,
        );
    }
}

/** Those that `status` asks. An unfinished edit of the stack file does not stand in the way of a repair. */
function configuredHosts(stack: Stack): ClusterHosts | undefined {
    try {
        return stack.hosts();
    } catch {
        return undefined;
    }
}

/** @param status after the steps, which may have created Nodes */
async function restoreNodes(
    { repairs }: RepairPlan,
    status: ClusterStatus,
    cluster: ClusterInState,
    { loginOf }: ClusterHosts,
): Promise<void> {
    const master = new AnyMaster(
        cluster.masters.map(({ name }) => name),
        { login: (name) => loginOf(name) as Login },
    );
    const planned = new Set(repairs.map(({ host }) => host.name));
    for (const host of status.hosts.filter(
        ({ name, node, paused }) => planned.has(name) && !paused && node?.details.some(isLacking),
    )) {
        const words = await restoreNode(host, cluster.labels?.[host.name], master).then(
            () => "its Node has its role, labels and taints again",
            ({ message }: Error) => `its Node could not be changed (${message})`,
        );
        console.log(`${host.name}: ${words}`);
    }
}

/** Waits for what a repair leaves to the cluster: the pods of the pod network start. */
async function settledStatus(stack: Stack, hosts: ClusterHosts, before: ClusterStatus): Promise<ClusterStatus> {
    const known = problemsOf(before);
    for (const end = Date.now() + settleSeconds * 1000; ; await sleep(5000)) {
        const status = await statusWith(stack, hosts);
        const starts = networkProblemsOf(status).some(
            ({ node = "", ...finding }) =>
                isTransient(finding) || !known.get(node)?.some(({ words }) => words === finding.words),
        );
        if (!starts || Date.now() >= end) {
            return status;
        }
        console.log("Waits for the pods of the pod network …");
    }
}

const networkProblemsOf = (status: ClusterStatus): NetworkProblem[] =>
    networkParts(status).flatMap(({ problems }) => problems);
