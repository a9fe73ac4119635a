import * as pulumi from "@pulumi/pulumi";
import { hasOneNodeForDns, patchesCoreDns, withAntiAffinity } from "../../hostFiles/coreDnsPatch";
import { drainSettings } from "../../hostFiles/drainSettings";
import { requireEngine } from "../../pulumi/programWork";
import { type Removal, separateBatches } from "../../workloads/drainRules";
import { type NodeObject, setCordon } from "../../workloads/objects";
import type { WorkloadWatch } from "../../workloads/workloadWatch";
import { batchSize } from "../plan/upgradeOrder";
import { addedNodes, leavingNodes, type PreviousHost } from "../previousCluster";
import type { Run } from "../run";
import { givenUpVolumes } from "./checkLocalVolumes";
import { recordChanges } from "./recordChanges";

/**
 * Moves the workloads off the nodes that leave, and waits for them after each batch. Other pods are left to the step `leave`, and
 * so are nodes whose kubelet cannot end a pod.
 * @throws RunError if a drain fails, would take a workload down, or the workloads do not return
 */
export async function drainLeavingNodes(run: Run): Promise<void> {
    const { plan, previous, anyMaster, cluster } = run;
    const { waits, recorded } = run.of(recordChanges);
    const { watch } = waits;
    const hosts = leavingNodes(plan, previous);
    if (hosts.length === 0 || !(await recorded).record.isRecorded) {
        return;
    }
    const removal: Removal = {
        allowLossOf: plan.allowLossOf ?? [],
        isReplacement: addedNodes(plan, previous).length > 0,
        lostClaims: (await givenUpVolumes(run)).map(({ claim }) => claim),
    };
    try {
        await allowDnsOnOneNode(run);
        const nodes = (await watch.nodes()).filter(
            (node) => node.ready === "True" && hosts.some(({ name }) => name === node.name),
        );
        // All are cordoned before the first drain, so that no pod moves twice.
        const open = nodes.filter(({ unschedulable }) => !unschedulable).map(({ name }) => name);
        for (const batch of await batchesOf(nodes, hosts, run, watch)) {
            const inspected = await Promise.all(batch.map((node) => watch.inspect(node, "removal")));
            const inUse = inspected.filter(({ record }) => record.workloads.length > 0);
            if (inUse.length > 0) {
                await requireEngine(cluster);
                await Promise.all(inUse.map((one) => watch.save(one)));
                await setCordon(anyMaster, open.splice(0), true);
                const withLast = inUse.filter(({ footprint }) => footprint.hasLastReplicas);
                await Promise.all(withLast.map((one) => watch.moveLastReplicas(one, removal)));
                await drain(
                    run,
                    inUse.map(({ node }) => node.name),
                );
                await Promise.all(inUse.map((one) => watch.untilMoved(one, removal)));
            }
        }
    } catch (error) {
        await watch.uncordon(hosts.map(({ name }) => name));
        throw new pulumi.RunError(`No node has left. ${(error as Error).message}`);
    }
}

/** The replicas of CoreDNS must run on different nodes (components/hostFiles/coreDnsPatch.ts), so one could not leave the last but one. */
export async function allowDnsOnOneNode({ plan, anyMaster }: Run): Promise<void> {
    if (hasOneNodeForDns(plan) && !patchesCoreDns(plan)) {
        const dns = "--namespace kube-system deployment/coredns";
        const patch = `kubectl patch ${dns} --patch "$(cat)" && kubectl rollout status ${dns} --timeout 50s`;
        // The drain tells if CoreDNS does not work, and a cluster may lack it.
        await anyMaster.shell(patch, withAntiAffinity(null)).catch(() => {});
    }
}

/** Workers first, then one master at a time. */
async function batchesOf(
    nodes: NodeObject[],
    hosts: PreviousHost[],
    { plan }: Run,
    watch: WorkloadWatch,
): Promise<NodeObject[][]> {
    const masters = nodes.filter((node) => hosts.some(({ name, role }) => name === node.name && role === "master"));
    const workers = await Promise.all(
        nodes
            .filter((node) => !masters.includes(node))
            .map(async (node) => ({ ...node, workloads: await watch.workloadsOn(node.name) })),
    );
    const size = batchSize(plan.upgrade, Math.max(plan.workers.length, workers.length));
    return [...separateBatches(workers, size), ...masters.map((master) => [master])];
}

async function drain(run: Run, nodes: string[]): Promise<void> {
    const { plan, anyMaster, cluster } = run;
    await requireEngine(cluster);
    const command = await run.scriptCommand(`drain-others ${nodes.join(" ")}`, [drainSettings(plan.drain)]);
    await anyMaster
        .runOnce(command, (line) => void pulumi.log.info(line, cluster))
        .catch(({ message }: Error) => {
            throw new Error(`The drain of ${nodes.join(", ")} has failed; ${message.trim()}`);
        });
}
