import * as pulumi from "@pulumi/pulumi";
import type { ProgramWork } from "../pulumi/programWork";
import { showStatus } from "../pulumi/status";
import { afterWork } from "../pulumi/waiting";
import { DrainTurns } from "./drainTurns";
import type { NodeObject } from "./objects";
import { type DrainRecord, parseRecord } from "./readiness";
import type { ReturningWorkers } from "./returningWorkers";
import type { Standby } from "./standby";
import { WayBack } from "./wayBack";
import type { WorkloadWatch } from "./workloadWatch";

/** "drain" is for the nodes with `drained: true`. */
type RolloutKind = "upgrade" | "containerd" | "maintenance" | "drain";

interface DueRollout {
    /** The same in the run that continues it: "upgrade 1.37.2". */
    name: string;
    /** Those that this run drains, as far as the state tells. */
    nodes: string[];
    /** Whether there are any, or the last run has stopped before its last wait ended. */
    isActive: boolean;
    /** Those of `nodes` that get their turn even if no API server answers: they run no pods, or that turn may bring it back. */
    needNoApi: string[];
    /** Whether they get an older version. */
    isWayBack?: boolean;
}

export type DueRollouts = Record<RolloutKind, DueRollout>;

const lastReplica = "it has the last ready replica of a workload, which no other node takes";

/** By node. */
type Records = Map<string, DrainRecord>;

type Resources = pulumi.Input<pulumi.Resource>[];

/** Of a node whose workloads the run waits for after its step. */
interface Turn {
    record: DrainRecord;
    end(): void;
}

/**
 * Holds a node's step back until the workloads of the node before it run again, and while a node that shares a workload with it is
 * out. The program waits, not a resource: so any master will do, and the state does not grow with each node.
 */
export class RolloutWaits {
    readonly wayBack: WayBack;
    /** By the step that ends a node's turn. */
    private readonly waits = new Map<unknown, Promise<void>>();
    private readonly groups = new Map<unknown, Resources>();
    /** Those with a step in this run. */
    private readonly hosts = new Set<string>();
    /** Of the turns that earlier runs have not ended, until this run has taken them over. */
    private readonly unfinished: Partial<Record<RolloutKind, Promise<Records>>> = {};
    private readonly turns = new DrainTurns((node, others) => {
        const words = `${node} waits until ${others.join(", ")} and the pods from there are back`;
        showStatus(words, this.cluster);
    });

    constructor(
        private readonly work: ProgramWork,
        readonly watch: WorkloadWatch,
        readonly returning: ReturningWorkers,
        readonly standby: Standby,
        private readonly due: Promise<DueRollouts | undefined>,
        private readonly cluster?: pulumi.Resource,
    ) {
        this.wayBack = new WayBack(watch, cluster);
    }

    /** @param register gets `after` for its `dependsOn`, and returns the step that ends the node's turn */
    around<Step extends pulumi.Resource>(
        kind: RolloutKind,
        host: string,
        after: Resources,
        register: (dependsOn: pulumi.Input<Resources>) => Step,
    ): Step {
        if (!this.work.mayConnect) {
            return register(after);
        }
        this.hosts.add(host);
        const begun = this.work.start(this.begin(kind, host, after));
        const step = register(afterWork(begun, after));
        const wait = this.work.start(begun.then((turn) => this.end(kind, host, step, turn)));
        // The error would reach only the steps that follow this one.
        wait.catch((error) => this.turns.stop(error));
        this.waits.set(step, wait);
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

    private async begin(kind: RolloutKind, host: string, earlier: Resources): Promise<Turn | undefined> {
        const after = (await Promise.all(earlier)).flatMap((one) => this.groups.get(one) ?? [one]);
        await this.after(after);
        const rollout = (await this.due)?.[kind];
        if (!rollout?.isActive || !(await this.work.mayFollow(after))) {
            return undefined;
        }
        if (!rollout.nodes.includes(host)) {
            // An earlier run may have stopped after this node's turn. Its step drains nothing, so it needs no answer.
            this.unfinished[kind] ??= this.listUnfinished(rollout.name);
            const records = await this.unfinished[kind].catch(() => undefined);
            const record = records?.get(host);
            return record && { record, end: () => records?.delete(host) };
        }
        await this.returning.beforeDrain(host, kind === "upgrade");
        const list = (): Promise<Records> => this.listUnfinished(rollout.name);
        this.unfinished[kind] = this.unfinished[kind]?.catch(list) ?? list();
        const answers = Promise.all([this.unfinished[kind], this.watch.nodes(host)]);
        const [unfinished, nodes] =
            (await (rollout.needNoApi.includes(host) ? answers.catch(() => {}) : answers)) ?? [];
        const turn = unfinished && nodes?.[0] ? await this.takeTurn(nodes[0], rollout, unfinished) : undefined;
        if (kind !== "drain") {
            await this.standby.add(host); // the load balancers know of `drained: true` from their configuration
        }
        return turn;
    }

    private async listUnfinished(rollout: string): Promise<Records> {
        const nodes = (await this.watch.nodes()).filter(({ name }) => this.hosts.has(name));
        return new Map(
            nodes.flatMap(({ name, record: text }) => {
                const record = parseRecord(text, rollout);
                return record ? [[name, record]] : [];
            }),
        );
    }

    /** Waits until the node may be drained. On the way back, it keeps its pods if it may not. */
    private async takeTurn(node: NodeObject, { name, isWayBack }: DueRollout, unfinished: Records): Promise<Turn> {
        const { watch, wayBack } = this;
        const { name: host } = node;
        if (!unfinished.has(host)) {
            await (isWayBack ? wayBack : watch).untilReturned(unfinished);
        }
        for (let hasMoved = false; ; hasMoved = true) {
            // The pods of a node that is not Ready serve nobody.
            const stuck = isWayBack && node.ready === "True" ? await wayBack.stuckPods() : [];
            const turn = await this.turns.begin(() => watch.inspect(node, name));
            const { hasLastReplicas } = turn.footprint;
            const keepsPods = isWayBack && (stuck.length > 0 || (hasLastReplicas && hasMoved));
            turn.record.keepsPods = keepsPods || undefined;
            unfinished.delete(host);
            await watch.save(turn);
            if (keepsPods) {
                const reason = stuck.length > 0 ? `new pods do not start: ${stuck.join("; ")}` : lastReplica;
                pulumi.log.warn(`${host} goes back without a drain, because ${reason}`, this.cluster);
            }
            if (keepsPods || !hasLastReplicas) {
                // An interrupted move has left this cordon. The step would take it for the user's, and keep it.
                await (turn.node.ownCordon && watch.uncordon([host]));
                return turn;
            }
            const moved = isWayBack ? watch.tryToMove(turn, true) : watch.moveLastReplicas(turn);
            await moved.finally(() => watch.uncordon([host]));
            turn.end();
        }
    }

    private async end(kind: RolloutKind, host: string, step: pulumi.Resource, turn?: Turn): Promise<void> {
        if (!turn && !this.standby.has(host)) {
            return;
        }
        if (!(await this.work.mayFollow([step]))) {
            const words = `The step of ${host} has failed, so the nodes that wait for it are not drained. Fix that, then run 'pulumi up' again.`;
            return this.turns.fail(host, new pulumi.RunError(words));
        }
        const waits = (await this.due)?.[kind].isWayBack ? this.wayBack : this.watch;
        await (turn && waits.afterTurn(host, turn.record, kind === "drain"));
        await this.standby.remove(host);
        turn?.end();
    }
}
