import * as pulumi from "@pulumi/pulumi";
import type { DrainConfig } from "../../config/schema/cluster";
import { waitFor } from "../pulumi/waiting";
import type { AnyMaster } from "../ssh/anyMaster";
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
    lastReplicas,
    missingAgents,
    parseRecord,
    podsToMoveFirst,
    readyAgents,
    readyPods,
    type Shortfall,
    shortfalls,
} from "./readiness";

/** In seconds. The scheduler tries a pod again within ten. */
const limits = { workloads: 300, leastForAgent: 60, steadyAgent: 3, scheduling: 15 };

/** A run in which nodes leave. */
export interface Removal {
    /** Whether other nodes have joined for them. */
    isReplacement: boolean;
    /** Claims of the local volumes that the user gives up with the nodes, so no node can run their pods: NAMESPACE/NAME. */
    lostClaims: string[];
}

/** Records what runs on a node before its drain, and waits until that runs again. */
export class WorkloadWatch {
    private readonly seconds: number;

    /** @param cluster gets the messages */
    constructor(
        private readonly master: AnyMaster,
        private readonly drain: DrainConfig,
        private readonly cluster?: pulumi.Resource,
    ) {
        this.seconds = drain.workloadTimeoutSeconds ?? limits.workloads;
    }

    /** Returns none if no master answers, and the run may go on. */
    async nodes(removal?: Removal): Promise<NodeObject[]> {
        return (await this.ask("The Nodes cannot be listed", removal, () => listNodes(this.master))) ?? [];
    }

    /** Adds to the record of an interrupted run, whose pods may be gone by now. */
    record(node: NodeObject, rollout: string, removal?: Removal): Promise<DrainRecord | undefined> {
        const { name, record: text } = node;
        return this.ask(`The workloads of ${name} cannot be recorded`, removal, async () => {
            const saved = parseRecord(text, rollout);
            const pods = await listPodsOn(this.master, name);
            // The node may have rebooted since it was listed, and its boot must not be older than these containers.
            const [{ bootId } = node] = await listNodes(this.master, name);
            const affected = affectedWorkloads(pods, saved);
            const objects = await listNamespacesOf(this.master, affected);
            const workloads = [
                ...(saved?.workloads ?? []),
                ...affected.map((one) => ({ ...one, ready: readyPods(one, objects) })),
            ];
            for (const description of lastReplicas(affected, objects)) {
                pulumi.log.warn(`The drain of ${name} evicts the last ready replica of ${description}`, this.cluster);
            }
            const record = { rollout, bootId, agents: readyAgents(pods), ...saved, workloads };
            await setRecord(this.master, [name], JSON.stringify(record));
            return record;
        });
    }

    /**
     * A drain evicts all pods at once. So if a workload has all its replicas on this node, as after the drain of the only other
     * one, this moves one away first.
     * @param removal if the node leaves. Otherwise it is uncordoned afterwards
     * @throws RunError if the run must stop
     */
    async beforeDrain(name: string, record: DrainRecord, removal?: Removal): Promise<void> {
        if (!record.workloads.some(({ ready }) => ready > 1)) {
            return;
        }
        const hasBegun = await this.ask(`No replica can be moved off ${name}`, removal, async () => {
            const [[node], pods] = await Promise.all([listNodes(this.master, name), listPodsOn(this.master, name)]);
            const first = podsToMoveFirst(record, pods);
            await setCordon(this.master, first.length > 0 && !node.unschedulable ? [name] : [], true);
            // If a disruption budget refuses, it guards the workload during the drain, too.
            await Promise.allSettled(first.map((pod) => evict(this.master, pod)));
            return first.length > 0 || node.ownCordon; // an interrupted run may have evicted one
        });
        if (hasBegun) {
            await this.untilMoved(name, record, removal).finally(() => !removal && this.uncordon([name]));
        }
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

    /** For a node that takes pods again. @throws RunError if the run must stop */
    async afterReturn(node: string, record: DrainRecord): Promise<void> {
        await this.waitForAgents(node, record);
        await this.waitForWorkloads(node, record, Number.POSITIVE_INFINITY);
        // A record that stays only makes the same rollout look again.
        await setRecord(this.master, [node], null).catch(() => {});
    }

    /** For a node that is cordoned. @throws RunError if the run must stop */
    untilMoved(node: string, record: DrainRecord, removal?: Removal): Promise<void> {
        const schedulingEnd = Date.now() + Math.min(limits.scheduling, this.seconds - 1) * 1000;
        return this.waitForWorkloads(node, record, schedulingEnd, removal);
    }

    /** @param schedulingEnd afterwards, it does not wait for pods that find no node */
    private async waitForWorkloads(
        node: string,
        record: DrainRecord,
        schedulingEnd: number,
        removal?: Removal,
    ): Promise<void> {
        let unschedulable: Shortfall[] = [];
        const findMissing = async (): Promise<string[]> => {
            const all = shortfalls(record, await listNamespacesOf(this.master, record.workloads));
            unschedulable = all.filter((one) => one.isUnschedulable && Date.now() >= schedulingEnd);
            // Otherwise the wait for a slow workload would keep these down, although the run is going to stop.
            return this.mustFit(unschedulable, removal).length > 0
                ? []
                : all.filter((one) => !unschedulable.includes(one)).map((one) => one.description);
        };
        const missing = await waitFor(findMissing, this.seconds, this.cluster);
        const withoutNode = (workloads: Shortfall[]): string =>
            `Without ${node}, no node can run ${workloads.map((one) => one.description).join("; ")}`;
        const stopping = this.mustFit(unschedulable, removal);
        if (stopping.length > 0) {
            throw new pulumi.RunError(
                `${withoutNode(stopping)}. 'kubectl get events --all-namespaces --field-selector reason=FailedScheduling' says why. ` +
                    "Give the nodes that stay the room, labels or tolerations that it needs, or scale it down. " +
                    (stopping.some(({ claims }) => claims.flat().length > 0)
                        ? `If it has a local volume, move the data and delete the claim, or give it up with allowLossOf: [${node}]. `
                        : "") +
                    "Then run 'pulumi up' again.",
            );
        }
        if (unschedulable.length > 0) {
            pulumi.log.warn(withoutNode(unschedulable), this.cluster);
        }
        if (missing.length > 0) {
            this.warnOrFail(
                `After evicting pods from ${node}, the run has waited ${this.seconds} s in vain for ${missing.join("; ")}`,
            );
        }
    }

    /** The workloads without a node that stop a removal. */
    private mustFit(unschedulable: Shortfall[], removal?: Removal): Shortfall[] {
        if (!removal || !(removal.isReplacement || this.drain.onWorkloadTimeout === "fail")) {
            return [];
        }
        const isGivenUp = (ofPod: string[]): boolean => ofPod.some((claim) => removal.lostClaims.includes(claim));
        return unschedulable.filter(({ claims }) => !claims.every(isGivenUp));
    }

    private async waitForAgents(node: string, record: DrainRecord): Promise<void> {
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

    /** Tries twice, because an API server may have just restarted. */
    private ask<Answer>(
        failure: string,
        removal: Removal | undefined,
        query: () => Promise<Answer>,
    ): Promise<Answer | undefined> {
        return query()
            .catch(query)
            .catch(({ message }: Error) => {
                const problem = `${failure} before the drain (${message})`;
                if (removal?.isReplacement) {
                    throw new pulumi.RunError(
                        `${problem}, so it is not known whether all pods fit on the new nodes. Fix that, then run 'pulumi up' again.`,
                    );
                }
                return this.warnOrFail(problem);
            });
    }

    private warnOrFail(problem: string): undefined {
        if (this.drain.onWorkloadTimeout === "fail") {
            throw new pulumi.RunError(
                `${problem}. No further node is drained. Fix that, or set drain.onWorkloadTimeout: warn. Then run 'pulumi up' again.`,
            );
        }
        pulumi.log.warn(
            `${problem}. It goes on. To stop in this case, set drain.onWorkloadTimeout: fail`,
            this.cluster,
        );
    }
}

function namesOf(nodes: { name: string }[]): string[] {
    return nodes.map(({ name }) => name);
}
