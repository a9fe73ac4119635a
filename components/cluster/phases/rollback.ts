import * as pulumi from "@pulumi/pulumi";
import { rollBackFrom } from "../../../config/upgradePolicy";
import { type DeliveredFile, listFile } from "../../hostFiles/delivery";
import type { ClusterContext } from "../../nodes/clusterContext";
import { Bookkeeping } from "../../pulumi/bookkeeping";
import { allSucceed } from "../../pulumi/waiting";
import { AnyMaster } from "../../ssh/anyMaster";
import { rollbackAttempts, usedSettings } from "../checks/rollback";
import type { PreviousCluster } from "../previousCluster";
import type { Run } from "../run";
import { batchSize } from "../upgradeOrder";
import { beginsRollback, masterVersions } from "../versionSkew";
import type { Changes } from "./changes";
import { requireEngine } from "./removal";

type Step = pulumi.Input<pulumi.Resource>;

interface RollbackSteps {
    /** The master that goes back first. */
    on: string;
    /** Bring the older version to the hosts. */
    staged: pulumi.Resource[];
    /** Give it to kube-proxy, CoreDNS and the workers. */
    beforeMasters: pulumi.Resource[];
}

/**
 * Reverses the order of an upgrade, because no kubelet or kube-proxy may be newer than an API server. Only the state tells whether a
 * run is a rollback, so the dependencies are promises. The program does the waiting: the state must not get a master that depends on
 * a worker. Source: https://kubernetes.io/releases/version-skew-policy/
 */
export class Rollback {
    /** For the masters' updates to wait for. */
    readonly beforeMasters: Step[] = [];
    /** Lets a rollback begin, once these steps are registered. */
    start!: (steps: RollbackSteps) => void;
    private readonly steps = new Promise<RollbackSteps>((resolve) => {
        this.start = resolve;
    });
    /** Undefined without the setting, and resolves to that if this run has the usual order. */
    private readonly begun?: Promise<pulumi.Resource | undefined>;

    /** The workers' updates, by their names. */
    private readonly updates = new Map<string, pulumi.Resource>();
    private order?: Promise<string[]>;

    /** @param initialized stands for a dependency that the program has waited for */
    constructor(
        private readonly run: Run,
        private readonly context: ClusterContext,
        private readonly changes: Changes,
        private readonly initialized: pulumi.Resource,
    ) {
        const begun = run.afterChecks(({ previous }) =>
            beginsRollback(run.plan, previous) ? this.begin(previous) : void this.saveAttempts(previous),
        );
        if (rollBackFrom(run.plan)) {
            this.begun = begun;
            const workers = begun.then(async (step) =>
                step ? this.after((await this.steps).beforeMasters) : initialized,
            );
            this.beforeMasters.push(run.work.start(workers));
        }
    }

    /** The masters' steps, for a step that follows them. In a rollback, it follows the rehearsal instead. */
    afterMasters(steps: (pulumi.Resource | Promise<pulumi.Resource>)[]): Step[] {
        const { begun, run } = this;
        return begun ? steps.map((step) => run.work.start(begun.then((instead) => instead ?? step))) : steps;
    }

    /**
     * In a rollback, the workers that are not Ready go first, so that the pods of the others have somewhere to go.
     * @param earlier the updates that this worker follows in the usual order
     * @param register gets the steps to follow instead
     */
    inTurn<Update extends pulumi.Resource>(
        worker: string,
        earlier: pulumi.Resource[],
        register: (earlier: Step[]) => Update,
    ): Update {
        const { begun, run, context, initialized } = this;
        if (!begun) {
            return register(earlier);
        }
        const turn = begun.then((step) =>
            step === initialized && run.work.mayConnect ? this.turnOf(worker) : initialized,
        );
        const update = register([...this.afterMasters(context.gates.behind(earlier)), run.work.start(turn)]);
        this.updates.set(worker, update);
        return update;
    }

    private async turnOf(worker: string): Promise<pulumi.Resource> {
        this.order ??= this.context.waits.watch.nodes().then((nodes) => {
            const unready = new Set(nodes.flatMap(({ name, ready }) => (ready === "True" ? [] : name)));
            return [...this.updates.keys()].sort((one, other) => Number(unready.has(other)) - Number(unready.has(one)));
        });
        const order = await this.order;
        const earlier = this.updates.get(order[order.indexOf(worker) - batchSize(this.run.plan.upgrade, order.length)]);
        return this.after(earlier ? [earlier] : []);
    }

    private async begin(previous: PreviousCluster): Promise<pulumi.Resource | undefined> {
        const { work, plan } = this.run;
        if (!work.mayConnect) {
            await this.saveAttempts(previous, rollBackFrom(plan));
            return this.initialized;
        }
        if (!(await this.changes.recorded).record.isRecorded) {
            await this.saveAttempts(previous);
            return undefined; // with --target, the masters refuse
        }
        const { on, staged } = await this.steps;
        const failed = await this.firstFailed(staged);
        if (failed) {
            await this.saveAttempts(previous);
            return failed;
        }
        const accepted = listFile("accepted-losses", plan.upgrade.acceptLoss ?? []);
        await this.runOn(on, `rehearse-rollback ${plan.kubernetesVersion}`, [accepted]);
        await this.saveAttempts(previous, rollBackFrom(plan));
        await this.runOn(on, "begin-rollback");
        return this.initialized;
    }

    /** @param begunFrom given if this run lets nodes go back from that version */
    private async saveAttempts(previous: PreviousCluster, begunFrom?: string): Promise<void> {
        const { plan, work, inputs, cluster } = this.run;
        const input = { ...rollbackAttempts(plan, previous), ...(begunFrom && { begunFrom }) };
        if (input.begunFrom || input.reverted > 0) {
            await work.saved(new Bookkeeping(`${inputs.name}-rollback-attempts`, { input }, { parent: cluster }));
        }
    }

    /** Waits for the steps and their nodes' workloads. */
    private async after(steps: pulumi.Resource[]): Promise<pulumi.Resource> {
        const failed = this.run.work.mayConnect ? await this.firstFailed(steps) : undefined;
        await this.context.waits.after(steps);
        return failed ?? this.initialized;
    }

    /** Waits for the steps and the user's commands. The engine skips what depends on the result. */
    private async firstFailed(steps: pulumi.Resource[]): Promise<pulumi.Resource | undefined> {
        const all = this.context.gates.behind(steps);
        const results = await Promise.all(all.map((step) => allSucceed([step])));
        return all[results.indexOf(false)];
    }

    private async runOn(master: string, script: string, files: DeliveredFile[] = []): Promise<void> {
        const { run } = this;
        await requireEngine(run.cluster);
        await new AnyMaster([master], run.inputs.access)
            .runOnce(await run.scriptCommand(script, files), (line) => void pulumi.log.info(line, run.cluster))
            .catch(({ message }: Error) => {
                throw new pulumi.RunError(`The rollback has stopped on ${master}:\n${message.trim()}`);
            });
    }
}

/** Says what is left to do, at the end of the run that takes the last master back. @throws RunError if pods are still stuck */
export async function adviseAfterRollback(
    { plan, checked, cluster, work }: Run,
    { waits, recorded }: Changes,
): Promise<void> {
    const from = rollBackFrom(plan);
    if (from && masterVersions(plan, (await checked).previous).includes(from)) {
        await pulumi.log.info(
            `The cluster is back on Kubernetes ${plan.kubernetesVersion}. Remove upgrade.rollBackFrom and upgrade.acceptLoss, and run 'pulumi up'.`,
            cluster,
        );
    }
    if (work.mayConnect && (await recorded).rollouts?.upgrade.isWayBack) {
        await waits.wayBack.finish(plan.kubernetesVersion);
    }
}

/**
 * Makes the steps that change versions run when the stack returns to the newer one. If the engine was killed, a node may have gone back
 * without a trace in the state.
 */
export function revertedRollbacksFile(run: Run): pulumi.Output<DeliveredFile[]> {
    const attempts = run.afterChecks(({ previous }) => rollbackAttempts(run.plan, previous));
    return pulumi
        .output(attempts)
        .apply(({ reverted }) => (reverted > 0 ? [listFile("reverted-rollbacks", [`${reverted}`])] : []));
}

/**
 * Saves that the setting has been used, once the masters have the older version or the rollback is reverted. It is a text, which
 * `check-plan` reads.
 */
export function recordRollbacks(run: Run, masters: pulumi.Resource[]): Promise<pulumi.Resource[]> {
    return run.afterChecks(({ previous }) => {
        const input = usedSettings(run.plan, previous).join(" ");
        const opts = { parent: run.cluster, dependsOn: rollBackFrom(run.plan) ? masters : [] };
        return input ? [new Bookkeeping(`${run.inputs.name}-rollbacks`, { input }, opts)] : [];
    });
}
