import type * as pulumi from "@pulumi/pulumi";
import type { ClusterPlan } from "../../../config/clusterPlan";
import { activeWorkers } from "../../../config/pools";
import type { ClusterContext, ClusterStepArgs } from "../../nodes/clusterContext";
import { forgettingFormer } from "../../nodes/lostHost";
import { allAtOnce, inBatches, type Rollout } from "../../nodes/rollout";
import { Worker } from "../../nodes/worker";
import type { HostStep } from "../../ssh/hostStep";
import { batchSize } from "../upgradeOrder";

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
    { upgrade }: ClusterPlan,
    workers: Worker[],
    initialized: HostStep,
    after: pulumi.Input<pulumi.Resource>[],
): Rollout<Worker> {
    return inBatches(workers, batchSize(upgrade, workers.length), (worker, earlier) =>
        worker.reconcile(initialized, [...after, ...earlier]),
    );
}

/** All new workers join at once. */
export function joinWorkers(workers: Worker[], after: pulumi.Input<pulumi.Resource>[]): Rollout<Worker> {
    return allAtOnce(workers, (worker) => worker.join(after));
}
