import * as pulumi from "@pulumi/pulumi";
import { drainSettings } from "../../hostFiles/drainSettings";
import { type NodeObject, setCordon } from "../../workloads/objects";
import type { Removal } from "../../workloads/workloadWatch";
import { addedNodes, leavingNodes, type PreviousHost } from "../previousCluster";
import type { Run } from "../run";
import { batchSize } from "../upgradeOrder";
import type { Changes } from "./changes";
import { leavingVolumes } from "./localVolumes";

/**
 * Moves the workloads off the nodes that leave, and waits for them after each batch. Other pods are left to the step `leave`, and
 * so are nodes whose kubelet cannot end a pod.
 * @throws RunError if a drain fails, or the workloads do not return and the run must stop
 */
export async function drainLeavingNodes(run: Run, { waits, recorded }: Changes): Promise<void> {
    const { plan, anyMaster, cluster } = run;
    const { previous } = await run.checked;
    const hosts = leavingNodes(plan, previous);
    if (hosts.length === 0 || !(await recorded).record.isRecorded) {
        return;
    }
    const volumes = await leavingVolumes(run);
    const givenUp = volumes.filter(({ nodes }) => nodes.every((name) => plan.allowLossOf?.includes(name)));
    const removal: Removal = {
        isReplacement: addedNodes(plan, previous).length > 0,
        lostClaims: givenUp.flatMap(({ claim }) => claim ?? []),
    };
    try {
        const nodes = (await waits.watch.nodes(removal)).filter(
            (node) => node.ready === "True" && hosts.some(({ name }) => name === node.name),
        );
        // All are cordoned before the first drain, so that no pod moves twice.
        const open = nodes.filter(({ unschedulable }) => !unschedulable).map(({ name }) => name);
        for (const batch of batchesOf(nodes, hosts, run)) {
            const records = await Promise.all(batch.map((node) => waits.watch.record(node, "removal", removal)));
            const inUse = records.flatMap((record, index) =>
                record?.workloads.length ? [{ name: batch[index].name, record }] : [],
            );
            if (inUse.length > 0) {
                await requireEngine(cluster);
                await setCordon(anyMaster, open.splice(0), true);
                await Promise.all(inUse.map(({ name, record }) => waits.watch.beforeDrain(name, record, removal)));
                await drain(
                    run,
                    inUse.map(({ name }) => name),
                );
                await Promise.all(inUse.map(({ name, record }) => waits.watch.untilMoved(name, record, removal)));
            }
        }
    } catch (error) {
        await waits.watch.uncordon(hosts.map(({ name }) => name));
        throw new pulumi.RunError(`No node has left. ${(error as Error).message}`);
    }
}

/** Workers first, then one master at a time. */
function batchesOf(nodes: NodeObject[], hosts: PreviousHost[], { plan }: Run): NodeObject[][] {
    const masters = nodes.filter((node) => hosts.some(({ name, role }) => name === node.name && role === "master"));
    const workers = nodes.filter((node) => !masters.includes(node));
    const size = batchSize(plan.upgrade, Math.max(plan.workers.length, workers.length));
    return [
        ...workers.flatMap((_, index) => (index % size === 0 ? [workers.slice(index, index + size)] : [])),
        ...masters.map((master) => [master]),
    ];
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

/** Does not return if the engine was killed, which the program can outlive. */
export async function requireEngine({ urn }: pulumi.Resource): Promise<void> {
    await pulumi.runtime.invoke("pulumi:pulumi:getResource", { urn });
}
