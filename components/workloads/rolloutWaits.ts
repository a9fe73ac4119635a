import type * as pulumi from "@pulumi/pulumi";
import type { ProgramWork } from "../pulumi/programWork";
import { afterWork } from "../pulumi/waiting";
import type { NodeObject } from "./objects";
import { type DrainRecord, parseRecord } from "./readiness";
import type { ReturningWorkers } from "./returningWorkers";
import type { Standby } from "./standby";
import type { WorkloadWatch } from "./workloadWatch";

type RolloutKind = "upgrade" | "containerd" | "maintenance";

interface DueRollout {
    /** The same in the run that continues it: "upgrade 1.37.2". */
    name: string;
    /** Those that this run drains, as far as the state tells. */
    nodes: string[];
    /** Whether there are any, or the last run has stopped before its last wait ended. */
    isActive: boolean;
}

export type DueRollouts = Record<RolloutKind, DueRollout>;

type Resources = pulumi.Input<pulumi.Resource>[];

/**
 * Holds a node's step back until the workloads of the node before it run again. The program waits, not a resource: so any master
 * will do, and the state does not grow with each node.
 */
export class RolloutWaits {
    /** By the step that ends a node's turn. */
    private readonly waits = new Map<unknown, Promise<void>>();
    private readonly groups = new Map<unknown, Resources>();
    private readonly nodes: Partial<Record<RolloutKind, Promise<NodeObject[]>>> = {};

    constructor(
        private readonly work: ProgramWork,
        readonly watch: WorkloadWatch,
        readonly returning: ReturningWorkers,
        readonly standby: Standby,
        private readonly due: Promise<DueRollouts | undefined>,
    ) {}

    /** @param register gets `after` for its `dependsOn`, and returns the step after which the node takes pods again */
    around<Step extends pulumi.Resource>(
        kind: RolloutKind,
        host: string,
        after: Resources,
        register: (dependsOn: pulumi.Input<Resources>) => Step,
    ): Step {
        if (!this.work.mayConnect) {
            return register(after);
        }
        const recorded = this.work.start(this.begin(kind, host, after));
        const step = register(afterWork(recorded, after));
        const wait = recorded.then(async (record) => {
            if ((record || this.standby.has(host)) && (await this.work.mayFollow([step]))) {
                await (record && this.watch.afterReturn(host, record));
                await this.standby.remove(host);
            }
        });
        this.waits.set(step, this.work.start(wait));
        return step;
    }

    /** A node whose step follows this resource waits as if it followed these steps. */
    standsFor(group: pulumi.Resource, steps: Resources): void {
        this.groups.set(group, steps);
    }

    /** Waits for all nodes that are registered so far. */
    async finished(): Promise<void> {
        await Promise.all(this.waits.values());
    }

    /** Waits until the workloads of these steps' nodes run again. */
    async after(steps: Resources): Promise<void> {
        await Promise.all(steps.map((step) => this.waits.get(step)));
    }

    private async begin(kind: RolloutKind, host: string, earlier: Resources): Promise<DrainRecord | undefined> {
        const after = (await Promise.all(earlier)).flatMap((one) => this.groups.get(one) ?? [one]);
        await this.after(after);
        const rollout = (await this.due)?.[kind];
        if (!rollout?.isActive || !(await this.work.mayFollow(after))) {
            return undefined;
        }
        if (rollout.nodes.includes(host)) {
            await this.returning.beforeDrain(host, kind === "upgrade");
            await this.standby.add(host);
        }
        this.nodes[kind] ??= this.watch.nodes();
        const node = (await this.nodes[kind]).find(({ name }) => name === host);
        if (!node || !rollout.nodes.includes(host)) {
            return parseRecord(node?.record, rollout.name); // an earlier run may have stopped after this node's turn
        }
        const record = await this.watch.record(node, rollout.name);
        if (record) {
            await this.watch.beforeDrain(host, record);
        }
        return record;
    }
}
