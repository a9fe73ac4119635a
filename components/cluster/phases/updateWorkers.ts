import type * as pulumi from "@pulumi/pulumi";
import { inBatches, type Rollout } from "../../nodes/rollout";
import type { Worker } from "../../nodes/worker";
import { resolved } from "../../pulumi/resolved";
import type { HostStep } from "../../ssh/hostStep";
import { batchSize } from "../plan/upgradeOrder";
import type { Run } from "../run";
import { hasOtherSettings } from "../work/changedHosts";
import { grantAccess } from "./grantAccess";
import { initializeCluster } from "./initializeCluster";
import { prepareControlPlane } from "./prepareControlPlane";
import { prepareWorkers } from "./prepareWorkers";
import { recordChanges } from "./recordChanges";
import { rehearseRollback } from "./rehearseRollback";
import { updateKubeadmAddons } from "./updateKubeadmAddons";
import { updateMasters } from "./updateMasters";
import { afterTurns } from "./waitForWorkers";

type Step = pulumi.Input<pulumi.Resource>;

/** Gives the running workers the configured version and settings, in batches. On a new worker, nothing runs. */
export function updateWorkers(run: Run): Rollout<Worker> {
    const workers = run.of(prepareWorkers);
    const { initialized } = run.of(initializeCluster);
    const rehearsed = run.ifEarlier(rehearseRollback);
    const after = [...beforeWorkers(run), rehearsed ?? run.of(updateMasters).ready];
    // In a rollback, an edit that changes kubelet's ConfigMap is refused.
    const early = rehearsed ? undefined : run.work.start(workersBeforeMasters(run));
    const size = batchSize(run.plan.upgrade, workers.length);
    const turnOf = rehearsed && unreadyFirst(run, rehearsed, size, () => updated);
    const updated: Rollout<Worker> = inBatches(workers, size, (worker, earlier) => {
        const isProvisional = early && run.work.start(early.then((names) => names.has(worker.config.name)));
        return worker.reconcile(
            initialized,
            [...after, ...(turnOf ? [turnOf(worker)] : earlier)],
            undefined,
            isProvisional,
        );
    });
    return updated;
}

/** What a running worker needs before it changes, besides the masters. */
export function beforeWorkers(run: Run): HostStep[] {
    return [run.of(grantAccess), ...run.of(prepareControlPlane).balancers.ready, ...run.of(updateKubeadmAddons)];
}

/** In a rollback, the workers that are not Ready go first, so that the pods of the others have somewhere to go. */
function unreadyFirst(
    run: Run,
    rehearsed: Promise<pulumi.Resource>,
    size: number,
    updates: () => Rollout<Worker>,
): (worker: Worker) => Step {
    const { initialized } = run.of(initializeCluster);
    const ordered = rehearsed.then(async (step) => {
        if (step !== initialized || !run.work.mayConnect) {
            return [];
        }
        const nodes = await run.of(recordChanges).waits.watch.nodes();
        const unready = new Set(nodes.flatMap(({ name, ready }) => (ready === "True" ? [] : name)));
        const rankOf = ({ config }: Worker): number => Number(!unready.has(config.name));
        return updates()
            .map((worker) => worker)
            .sort((one, other) => rankOf(one) - rankOf(other));
    });
    const order = run.work.start(ordered);
    return (worker) =>
        run.work.start(
            order.then((workers) => {
                const earlier = workers[workers.indexOf(worker) - size];
                return afterTurns(run, earlier ? [updates().on(earlier)] : []);
            }),
        );
}

/**
 * A worker reads kubelet's settings from a ConfigMap that the masters write. If `--target` or `--exclude` has kept the new settings
 * from every master, this returns the hosts that change all the same: they must read it again later. It waits for the masters' turns.
 */
async function workersBeforeMasters(run: Run): Promise<Set<string>> {
    const { plan } = run;
    const { hosts } = await run.of(recordChanges).recorded;
    const masters = hosts.filter(({ name }) => plan.masters.some((master) => master.name === name));
    const updates = masters.flatMap(({ steps }) => steps).filter(hasOtherSettings);
    if (updates.length === 0) {
        return new Set();
    }
    const results = await Promise.all(updates.map(({ resource }) => resolved(resource.update).catch(() => undefined)));
    const areLeftOut = updates.every(({ formerUpdate }, index) => results[index] === formerUpdate);
    return new Set(areLeftOut ? hosts.map(({ name }) => name) : []);
}
