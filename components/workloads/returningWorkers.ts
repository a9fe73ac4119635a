import * as pulumi from "@pulumi/pulumi";
import type { ProgramWork } from "../pulumi/programWork";
import { waitFor } from "../pulumi/waiting";
import type { AnyMaster } from "../ssh/anyMaster";
import { listNodes } from "./objects";

/** Seconds in which a Node must become Ready after its join. */
const timeout = 300;

export interface WorkersOfRun {
    /** Those that a rollout may drain. */
    active: string[];
    /** The masters that take pods, as workers do. */
    masters: string[];
    /** Those workers whose machines were rebuilt or may have restarted, and that should take pods again. */
    takenOut: string[];
}

/**
 * Pulumi changes a machine before the cluster sees it, so its worker is out of service outside of any batch. A rollout would add
 * `upgrade.maxUnavailable` more to that, so it drains no worker until these are Ready.
 */
export class ReturningWorkers {
    private readonly joins = new Map<string, pulumi.Resource>();
    private readonly returned = new Set<string>();

    /** @param cluster gets the messages */
    constructor(
        private readonly work: Pick<ProgramWork, "mayFollow">,
        private readonly master: AnyMaster,
        private readonly workers: Promise<WorkersOfRun>,
        private readonly cluster?: pulumi.Resource,
    ) {}

    /** @param join until that step has ended, the worker's Node may be that of its former disk */
    returnsAfter(worker: string, join: pulumi.Resource): void {
        this.joins.set(worker, join);
    }

    /**
     * @param isUpgrade then masters cannot wait: a worker joins only after their upgrade
     * @throws RunError if the run must stop
     */
    async beforeDrain(node: string, isUpgrade: boolean): Promise<void> {
        const { active, masters, takenOut } = await this.workers;
        const waits = active.includes(node) || (masters.includes(node) && !isUpgrade);
        const others = takenOut.filter((name) => name !== node && !this.returned.has(name));
        if (others.length === 0 || !waits) {
            return;
        }
        const haveJoined = await this.work.mayFollow(others.flatMap((name) => this.joins.get(name) ?? []));
        const missing = await waitFor(() => this.findMissing(node, others), haveJoined ? timeout : 0, this.cluster);
        if (missing.length > 0) {
            throw new pulumi.RunError(
                `${node} is not drained, because the run has waited in vain for ${missing.join(", ")}. No node with pods is drained while a worker whose machine has changed is not Ready. ` +
                    "'kubectl describe node NAME' says why it is not. Fix that, or set 'paused: true' on it to go on without it. Then run 'pulumi up' again.",
            );
        }
    }

    private async findMissing(node: string, others: string[]): Promise<string[]> {
        const ready = new Set((await listNodes(this.master)).flatMap((one) => (one.ready === "True" ? one.name : [])));
        for (const name of others.filter((one) => ready.has(one))) {
            this.returned.add(name);
        }
        // The drain of a node that is not Ready takes nothing more out of service, and its turn may be what repairs it.
        const missing = ready.has(node) ? others.filter((name) => !this.returned.has(name)) : [];
        return missing.map((name) => `${name} to become Ready`);
    }
}
