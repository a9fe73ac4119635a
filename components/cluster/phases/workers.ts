import type * as pulumi from "@pulumi/pulumi";
import { activeWorkers } from "../../../config/pools";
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
import type { Rollback } from "./rollback";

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
    rollback: Rollback,
): Rollout<Worker> {
    const early = run.afterChecks(({ previous }) => workersBeforeMasters(run, changes, previous));
    return inBatches(workers, batchSize(run.plan.upgrade, workers.length), (worker, earlier) => {
        const isProvisional = run.work.start(early.then((names) => names.has(worker.config.name)));
        return rollback.inTurn(worker.config.name, earlier, (others) =>
            worker.reconcile(initialized, [...after, ...others], undefined, isProvisional),
        );
    });
}

/**
 * A worker reads kubelet's settings from a ConfigMap that the masters write. If `--target` or `--exclude` has kept the new settings
 * from every master, this returns the hosts that change all the same: they must read it again later. It waits for the masters' turns.
 */
async function workersBeforeMasters(
    { plan }: Run,
    { recorded }: Changes,
    previous: PreviousCluster,
): Promise<Set<string>> {
    const { hosts } = await recorded;
    const masters = hosts.filter(({ name }) => plan.masters.some((master) => master.name === name));
    const updates = masters.flatMap(({ steps }) => steps).filter(hasOtherSettings);
    // In a rollback, the masters wait for the workers, and an edit that changes the ConfigMap is refused.
    if (updates.length === 0 || beginsRollback(plan, previous)) {
        return new Set();
    }
    const results = await Promise.all(updates.map(({ resource }) => resolved(resource.update).catch(() => undefined)));
    const areLeftOut = updates.every(({ formerUpdate }, index) => results[index] === formerUpdate);
    return new Set(areLeftOut ? hosts.map(({ name }) => name) : []);
}

/** All new workers join at once. */
export function joinWorkers(workers: Worker[], after: pulumi.Input<pulumi.Resource>[]): Rollout<Worker> {
    return allAtOnce(workers, (worker) => worker.join(after));
}
