import type * as pulumi from "@pulumi/pulumi";
import type { ClusterPlan } from "../../../config/clusterPlan";
import type { ClusterContext, ClusterStepArgs } from "../../nodes/clusterContext";
import { forgettingFormer } from "../../nodes/lostHost";
import { allAtOnce, inBatches, type Rollout } from "../../nodes/rollout";
import { Worker } from "../../nodes/worker";
import type { HostStep } from "../../ssh/hostStep";
import { batchSize } from "../upgradeOrder";

/** @param master removes the former Node of a worker that has got a new disk */
export function prepareWorkers(
    context: ClusterContext,
    master: ClusterStepArgs,
    opts: pulumi.ComponentResourceOptions,
): Worker[] {
    return context.plan.workers.map(
        (host) => new Worker({ ...context, host, forgetFormer: forgettingFormer(host.name, master) }, opts),
    );
}

/** Gives the running workers the configured version and settings, in batches. On a new worker, nothing runs. */
export function updateWorkers(
    { upgrade }: ClusterPlan,
    workers: Worker[],
    initialized: HostStep,
    after: pulumi.Resource[],
): void {
    inBatches(workers, batchSize(upgrade, workers.length), (worker, earlier) =>
        worker.reconcile(initialized, [...after, ...earlier]),
    );
}

/** All new workers join at once. */
export function joinWorkers(workers: Worker[], after: pulumi.Resource[]): Rollout<Worker> {
    return allAtOnce(workers, (worker) => worker.join(after));
}
