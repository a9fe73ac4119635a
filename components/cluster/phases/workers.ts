import type * as pulumi from "@pulumi/pulumi";
import { activeWorkers } from "../../../config/pools";
import { listFile } from "../../hostFiles/delivery";
import type { ClusterContext, ClusterStepArgs } from "../../nodes/clusterContext";
import { forgettingFormer } from "../../nodes/lostHost";
import { allAtOnce, inBatches, type Rollout } from "../../nodes/rollout";
import { Worker } from "../../nodes/worker";
import { resolved } from "../../pulumi/resolved";
import type { HostStep } from "../../ssh/hostStep";
import type { PreviousCluster } from "../previousCluster";
import type { Run } from "../run";
import { batchSize } from "../upgradeOrder";
import { beginsRollback } from "../versionSkew";
import { hasOtherSettings } from "./changedHosts";
import type { Changes } from "./changes";

/** A worker with a new disk first waits until the master of `forNewDisks` has removed its former Node. */
export function prepareWorkers(
    context: ClusterContext,
    { forNewDisks }: { forNewDisks: ClusterStepArgs },
    opts: pulumi.ComponentResourceOptions,
): Worker[] {
    return activeWorkers(context.plan).map(
        (host) => new Worker({ ...context, host, forgetFormer: forgettingFormer(host.name, forNewDisks) }, opts),
    );
}

/** Gives the running workers the configured version and settings, in batches. On a new worker, nothing runs. */
export function updateWorkers(
    run: Run,
    changes: Changes,
    workers: Worker[],
    initialized: HostStep,
    after: pulumi.Input<pulumi.Resource>[],
): Rollout<Worker> {
    // A worker reads kubelet's settings from a ConfigMap that the masters write. If it has its turn before them, it gets this
    // file. So its step runs again in the run that reaches the masters, which sends no such file.
    const reminder = run.afterChecks(async ({ previous }) =>
        (await areMastersLeftOut(run, changes, previous)) ? [listFile("before-masters", [])] : [],
    );
    return inBatches(workers, batchSize(run.plan.upgrade, workers.length), (worker, earlier) =>
        worker.reconcile(initialized, [...after, ...earlier], undefined, reminder),
    );
}

/** Whether `--target` or `--exclude` has kept new settings from all running masters. Waits for their turns. */
async function areMastersLeftOut({ plan }: Run, { recorded }: Changes, previous: PreviousCluster): Promise<boolean> {
    const running = plan.masters.filter(({ name }) => previous.joined.has(name));
    const { hosts } = await recorded;
    const due = running.flatMap(({ name }) => hosts.find((host) => host.name === name)?.steps ?? []);
    const updates = due.filter(hasOtherSettings);
    // In a rollback, the masters wait for the workers.
    if (running.length === 0 || updates.length < running.length || beginsRollback(plan, previous)) {
        return false;
    }
    const results = await Promise.all(updates.map(({ resource }) => resolved(resource.update).catch(() => undefined)));
    return updates.every(({ formerUpdate }, index) => results[index] === formerUpdate);
}

/** All new workers join at once. */
export function joinWorkers(workers: Worker[], after: pulumi.Input<pulumi.Resource>[]): Rollout<Worker> {
    return allAtOnce(workers, (worker) => worker.join(after));
}
