import * as pulumi from "@pulumi/pulumi";
import type { DrainConfig } from "../../config/schema/cluster";
import { waitFor } from "../pulumi/waiting";
import type { AnyMaster } from "../ssh/anyMaster";
import { type Footprint, footprintOf, isGivenUp, type LastReplicas, lastReplicas, type Removal } from "./drainRules";
import {
    cordonAnnotation,
    evict,
    listNamespacesOf,
    listNodes,
    listPodsOn,
    type NodeObject,
    recordAnnotation,
    removeAnnotations,
    setCordon,
    setRecord,
} from "./objects";
import {
    affectedWorkloads,
    type DrainRecord,
    missingAgents,
    parseRecord,
    readyAgents,
    type Shortfall,
    shortfalls,
    startingPods,
    titleOf,
    workloadsOf,
} from "./readiness";

/** In seconds. The scheduler tries a pod again within ten. */
const limits = { workloads: 300, leastForAgent: 60, steadyAgent: 3, scheduling: 15 };

/** A node before its drain. */
export interface Inspection {
    node: NodeObject;
    /** Not saved yet. */
    record: DrainRecord;
    footprint: Footprint;
}

/** Records what runs on a node before its drain, and waits until that runs again. */
export class WorkloadWatch {
    readonly seconds: number;

    /** @param cluster gets the messages */
    constructor(
        private readonly master: AnyMaster,
        drain: DrainConfig,
        private readonly cluster?: pulumi.Resource,
    ) {
        this.seconds = drain.workloadTimeoutSeconds ?? limits.workloads;
    }

    /** @param name default: all Nodes */
    nodes(name?: string): Promise<NodeObject[]> {
        return ask("The Nodes cannot be listed", () => listNodes(this.master, name));
    }

    /** The workloads with a pod on this node. */
    async workloadsOn(name: string): Promise<string[]> {
        const pods = await ask(`The pods of ${name} cannot be listed`, () => listPodsOn(this.master, name));
        return workloadsOf(pods).map(titleOf);
    }

    /** Adds to the record of an interrupted run, whose pods may be gone by now. */
    inspect(listed: NodeObject, rollout: string): Promise<Inspection> {
        const { name } = listed;
        return ask(`The workloads of ${name} cannot be listed`, async () => {
            const pods = await listPodsOn(this.master, name);
            // The node may have rebooted since it was listed, and its boot must not be older than these containers.
            const [node = listed] = await listNodes(this.master, name);
            const saved = parseRecord(node.record, rollout);
            const objects = await listNamespacesOf(this.master, workloadsOf(pods));
            const workloads = affectedWorkloads(pods, objects, saved?.workloads);
            const record = { rollout, bootId: node.bootId, agents: readyAgents(pods), ...saved, workloads };
            const footprint = footprintOf(name, record, objects);
            // The cluster's only node could never be upgraded otherwise, because it has both replicas of CoreDNS.
            footprint.hasLastReplicas &&= (await listNodes(this.master)).length > 1;
            return { node, record, footprint };
        });
    }

    save({ node: { name }, record }: { node: { name: string }; record: DrainRecord }): Promise<void> {
        return ask(`The workloads of ${name} cannot be recorded`, () =>
            setRecord(this.master, [name], JSON.stringify(record)),
        );
    }

    /**
     * A drain evicts all pods at once. So this waits until each workload with several replicas has a ready one on another node. If
     * all are on this node, as after the drain of the only other one, it cordons the node and moves one away.
     * @throws RunError if the run must stop
     */
    async moveLastReplicas(inspection: Inspection, removal?: Removal): Promise<void> {
        const missing = await this.tryToMove(inspection, Boolean(removal), removal);
        if (missing.length > 0) {
            throw new pulumi.RunError(
                `${inspection.node.name} is not drained, because it has the last ready replica of a workload: the run has waited ${this.seconds} s in vain for another node to run ${missing.join("; ")}. ` +
                    "Repair its other pods, add or uncordon a node that they fit on, or raise drain.workloadTimeoutSeconds. " +
                    "To accept its outage, scale it to one replica. Then run 'pulumi up' again.",
            );
        }
    }

    /** The work of `moveLastReplicas`. The further arguments and the result are those of `waitForPods`. */
    async tryToMove({ node, record }: Inspection, staysOut: boolean, removal?: Removal): Promise<string[]> {
        const { name } = node;
        const evicted = new Set<string>();
        let isCordoned = Boolean(node.unschedulable);
        const move = async (workload: LastReplicas): Promise<Shortfall> => {
            const { title, spare, description } = workload;
            if (!spare || evicted.has(title)) {
                return workload;
            }
            await setCordon(this.master, isCordoned ? [] : [name], true);
            isCordoned = true;
            try {
                await evict(this.master, spare);
                evicted.add(title);
                return workload;
            } catch (error) {
                return {
                    ...workload,
                    description: `${description}, whose eviction fails (${(error as Error).message})`,
                };
            }
        };
        const findLast = async (): Promise<Shortfall[]> =>
            Promise.all(lastReplicas(name, record, await listNamespacesOf(this.master, record.workloads)).map(move));
        return this.waitForPods(name, findLast, staysOut, removal);
    }

    /**
     * Uncordons nodes after a drain that has not gone on. It leaves those as they are that somebody else has cordoned.
     * @param keepsCordon whether this run continues the node's drain
     */
    async uncordon(names: string[], keepsCordon: (node: NodeObject) => boolean = () => false): Promise<void> {
        const own = (await this.nodesToUncordon(names)).filter((node) => node.ownCordon && !keepsCordon(node));
        await setCordon(this.master, namesOf(own), false).catch((error) => this.warnOfCordons(namesOf(own), error));
    }

    /**
     * Removes all that drains have left on these nodes: the program's cordon, and the record of the workloads.
     * @throws RunError if a node keeps that
     */
    async clearDrains(hosts: { name: string; drained: boolean }[]): Promise<void> {
        const marked = (await this.nodesToUncordon(namesOf(hosts))).filter((node) => node.ownCordon || node.record);
        const drained = new Set(namesOf(hosts.filter((host) => host.drained)));
        const cordoned = marked.filter(({ name, ownCordon }) => ownCordon && !drained.has(name));
        try {
            await setCordon(this.master, namesOf(cordoned), false);
            await removeAnnotations(this.master, namesOf(marked));
        } catch (error) {
            throw new pulumi.RunError(
                `${namesOf(marked).join(", ")} may still be cordoned after a drain, and cannot be changed (${(error as Error).message}). Fix that, then run 'pulumi up' again.`,
            );
        }
    }

    private async nodesToUncordon(names: string[]): Promise<NodeObject[]> {
        const wanted = new Set(names);
        const list = (): Promise<NodeObject[]> => listNodes(this.master);
        const nodes = await list()
            .catch(list)
            .catch((error) => this.warnOfCordons(names, error));
        return nodes?.filter(({ name }) => wanted.has(name)) ?? [];
    }

    private warnOfCordons(names: string[], { message }: Error): undefined {
        const nodes = names.length > 3 ? "Nodes that were drained" : names.join(", ");
        pulumi.log.warn(
            `${nodes} may stay cordoned (${message}). If 'kubectl get nodes' shows that, run 'kubectl uncordon NAME' and 'kubectl annotate node NAME ${cordonAnnotation}-'`,
            this.cluster,
        );
    }

    /**
     * @param staysCordoned then pods that find no other node are not waited for
     * @throws RunError if the run must stop
     */
    async afterTurn(node: string, record: DrainRecord, staysCordoned = false): Promise<void> {
        if (!staysCordoned) {
            await this.waitForAgents(node, record);
        }
        await this.waitForWorkloads(node, () => this.shortfallsOf(record), staysCordoned);
        await this.forget([node]);
    }

    /** Removes the records of these nodes. One that stays only makes the same rollout look again. */
    async forget(nodes: string[]): Promise<void> {
        await setRecord(this.master, nodes, null).catch(() => {});
    }

    /** Names the pods of CoreDNS that wait for the scheduler, or have a Ready node and do not start there. */
    async startingDnsPods(): Promise<string[]> {
        const dns = { kind: "Deployment", namespace: "kube-system", name: "coredns" };
        const [nodes, objects] = await Promise.all([listNodes(this.master), listNamespacesOf(this.master, [dns])]);
        const ready = new Set(namesOf(nodes.filter((node) => node.ready === "True")));
        return startingPods(dns, objects)
            .filter(({ node }) => !node || ready.has(node))
            .map(({ name, node }) => `the pod kube-system/${name} on ${node || "no node"}`);
    }

    /** For a node that leaves. @throws RunError if the run must stop */
    untilMoved({ node, record }: Inspection, removal: Removal): Promise<void> {
        return this.waitForWorkloads(node.name, () => this.shortfallsOf(record), true, removal);
    }

    /**
     * Waits for what earlier runs have evicted.
     * @param records by node. The wait for one ends when it is deleted from the map
     * @throws RunError if the run must stop
     */
    async untilReturned(records: Map<string, DrainRecord>): Promise<void> {
        for (const [node, record] of records) {
            await this.waitForWorkloads(node, async () => (records.has(node) ? this.shortfallsOf(record) : []), false);
        }
    }

    async shortfallsOf(record: DrainRecord): Promise<Shortfall[]> {
        return shortfalls(record, await listNamespacesOf(this.master, record.workloads));
    }

    private async waitForWorkloads(
        node: string,
        find: () => Promise<Shortfall[]>,
        staysOut: boolean,
        removal?: Removal,
    ): Promise<void> {
        const missing = await this.waitForPods(node, find, staysOut, removal);
        if (missing.length > 0) {
            throw new pulumi.RunError(
                `After evicting pods from ${node}, the run has waited ${this.seconds} s in vain for ${missing.join("; ")}. No further node is drained. ` +
                    "Repair the workload, scale it down, or raise drain.workloadTimeoutSeconds. Then run 'pulumi up' again. " +
                    `To go on with fewer ready replicas, first run 'kubectl annotate node ${node} ${recordAnnotation}-'.`,
            );
        }
    }

    /**
     * Returns what is still missing when the time is over.
     * @param staysOut then the scheduler's word is final, and pods that find no node are not waited for
     * @throws RunError if such pods stop a removal
     */
    private async waitForPods(
        node: string,
        find: () => Promise<Shortfall[]>,
        staysOut: boolean,
        removal?: Removal,
    ): Promise<string[]> {
        const schedulingEnd = Date.now() + Math.min(limits.scheduling, this.seconds - 1) * 1000;
        let unschedulable: Shortfall[] = [];
        let stopping: Shortfall[] = [];
        const findMissing = async (): Promise<string[]> => {
            const all = await find();
            unschedulable = all.filter((one) => one.isUnschedulable && staysOut && Date.now() >= schedulingEnd);
            stopping = unschedulable.filter((one) => removal && !isGivenUp(one, node, removal));
            // Otherwise the wait for a slow workload would keep these down, although the run is going to stop.
            return stopping.length > 0
                ? []
                : all.filter((one) => !unschedulable.includes(one)).map((one) => one.description);
        };
        const missing = await waitFor(findMissing, this.seconds, this.cluster);
        const withoutNode = (workloads: Shortfall[]): string =>
            `Without ${node}, no node can run ${workloads.map((one) => one.description).join("; ")}`;
        if (stopping.length > 0) {
            const hasClaims = stopping.some(({ claims }) => claims.flat().length > 0);
            throw new pulumi.RunError(
                `${withoutNode(stopping)}. 'kubectl get events --all-namespaces --field-selector reason=FailedScheduling' says why. ` +
                    "Give the nodes that stay the room, labels or tolerations that it needs, or scale it down. " +
                    (hasClaims ? "If it has a local volume, move the data and delete the claim. " : "") +
                    (hasClaims || !removal?.isReplacement ? `To give it up, add ${node} to allowLossOf. ` : "") +
                    "Then run 'pulumi up' again.",
            );
        }
        if (unschedulable.length > 0) {
            pulumi.log.warn(withoutNode(unschedulable), this.cluster);
        }
        return missing;
    }

    /** @throws RunError if the run must stop */
    async waitForAgents(node: string, record: DrainRecord): Promise<void> {
        const readySince = new Map<string, number>();
        const isSteady = (containerIds: string): boolean => {
            const since = readySince.get(containerIds) ?? Date.now();
            readySince.set(containerIds, since);
            return Date.now() - since >= limits.steadyAgent * 1000;
        };
        const findMissing = async (): Promise<string[]> => {
            const [[found], pods] = await Promise.all([listNodes(this.master, node), listPodsOn(this.master, node)]);
            return found ? missingAgents(record, found.bootId, pods, isSteady) : [`the Node ${node}, which is gone`];
        };
        const seconds = Math.max(this.seconds, limits.leastForAgent);
        const missing = record.agents.length > 0 ? await waitFor(findMissing, seconds, this.cluster) : [];
        if (missing.length > 0) {
            throw new pulumi.RunError(
                `The pod network of ${node} has not returned: the run has waited ${seconds} s for ${missing.join("; ")}. It stops, because the next node could lose its network, too. ` +
                    `Look at the pod's log, then run 'pulumi up' again. To go on without it, first run 'kubectl annotate node ${node} ${recordAnnotation}-'.`,
            );
        }
    }
}

/** Tries twice, because an API server may have just restarted. @throws RunError if no master answers */
function ask<Answer>(failure: string, query: () => Promise<Answer>): Promise<Answer> {
    return query()
        .catch(query)
        .catch(({ message }: Error) => {
            throw new pulumi.RunError(
                `${failure} (${message}), so it is not known what a drain would take down. Fix that, then run 'pulumi up' again.`,
            );
        });
}

function namesOf(nodes: { name: string }[]): string[] {
    return nodes.map(({ name }) => name);
}
