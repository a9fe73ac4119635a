import * as pulumi from "@pulumi/pulumi";
import { waitFor } from "../pulumi/waiting";
import { recordAnnotation } from "./objects";
import type { DrainRecord } from "./readiness";
import type { WorkloadWatch } from "./workloadWatch";

/** Seconds in which a pod starts, if new pods work at all. */
const startTime = 60;

/**
 * The waits for workloads while nodes go back to an older version. The newer one may have broken what they wait for, so they do
 * not stop the run. Instead, a node keeps its pods if they would not start elsewhere: they go on running while kubelet is replaced.
 */
export class WayBack {
    /** By node: the workloads that were awaited in vain. */
    private readonly stalled = new Map<string, DrainRecord>();

    /** @param cluster gets the messages */
    constructor(
        private readonly watch: WorkloadWatch,
        private readonly cluster?: pulumi.Resource,
    ) {}

    /** Names the pods that show that a drain would take applications down. CoreDNS has got new ones before the first node. */
    stuckPods(seconds: number = startTime): Promise<string[]> {
        const findStuck = async (): Promise<string[]> => {
            const evicted = [...this.stalled.values()].map((record) => this.missingOf(record));
            return [...new Set((await Promise.all([this.watch.startingDnsPods(), ...evicted])).flat())];
        };
        return waitFor(findStuck, seconds, this.cluster);
    }

    /** As in `WorkloadWatch`. */
    async untilReturned(records: Map<string, DrainRecord>): Promise<void> {
        for (const [node, record] of records) {
            await this.haveReturned(node, record, () => records.has(node));
        }
    }

    /** @throws RunError if the turn has cost the node its pod network, which the older version could do to all nodes */
    async afterTurn(node: string, record: DrainRecord): Promise<void> {
        await this.watch.waitForAgents(node, record);
        if (await this.haveReturned(node, record)) {
            await this.watch.forget([node]);
        }
    }

    /** After the last node. @throws RunError if pods are still stuck */
    async finish(version: string): Promise<void> {
        const missing = await this.stuckPods(this.watch.seconds);
        if (missing.length > 0) {
            // For the next run. The end of an unfinished run has removed all records.
            await Promise.all([...this.stalled].map(([name, record]) => this.watch.save({ node: { name }, record })));
            const nodes = [...this.stalled.keys()].join(" ");
            throw new pulumi.RunError(
                `All nodes are back on Kubernetes ${version}, but the run has waited ${this.watch.seconds} s in vain for ${missing.join("; ")}. ` +
                    "'kubectl get events --all-namespaces --field-selector type=Warning' says why. Fix that, then run 'pulumi up' again." +
                    (nodes &&
                        ` To accept fewer ready replicas, first run 'kubectl annotate node ${nodes} ${recordAnnotation}-'.`),
            );
        }
        await this.watch.forget([...this.stalled.keys()]);
    }

    private async haveReturned(node: string, record: DrainRecord, isDue = (): boolean => true): Promise<boolean> {
        if (this.stalled.get(node) === record) {
            return false;
        }
        const findMissing = async (): Promise<string[]> => (isDue() ? this.missingOf(record) : []);
        const missing = await waitFor(findMissing, this.watch.seconds, this.cluster);
        if (missing.length > 0) {
            this.stalled.set(node, record);
            pulumi.log.warn(
                `After the turn of ${node}, the run has waited ${this.watch.seconds} s in vain for ${missing.join("; ")}. It goes on, but drains no node until that has changed`,
                this.cluster,
            );
        }
        return missing.length === 0;
    }

    private async missingOf(record: DrainRecord): Promise<string[]> {
        return (await this.watch.shortfallsOf(record)).map(({ description }) => description);
    }
}
