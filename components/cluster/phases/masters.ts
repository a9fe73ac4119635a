import type * as pulumi from "@pulumi/pulumi";
import type { ClusterContext } from "../../nodes/clusterContext";
import { type JoiningMaster, reversedUpgrade } from "../../nodes/joiningMaster";
import { allAtOnce, oneAtATime, type Rollout } from "../../nodes/rollout";
import { Bookkeeping } from "../../pulumi/bookkeeping";
import type { HostStep } from "../../ssh/hostStep";
import { joinedMasters } from "../previousCluster";
import type { Run } from "../run";

/** Puts the next version beside the running one, on one master after another. Then `upgrade.before` runs. */
export function stageMasters(
    { gates }: ClusterContext,
    masters: JoiningMaster[],
    after: pulumi.Input<pulumi.Resource>[],
): Rollout<JoiningMaster> {
    const staged = oneAtATime(masters, (master, earlier) => master.stage([...after, ...earlier]));
    gates.before(staged.all);
    return staged;
}

/** Gives one running master after another the configured version and settings. On a new master, nothing runs. */
export function updateMasters(
    run: Run,
    { gates }: ClusterContext,
    initialized: HostStep,
    staged: Rollout<JoiningMaster>,
    after: pulumi.Input<pulumi.Resource>[],
): Rollout<JoiningMaster> {
    const masters = staged.map((master) => master);
    // A new master stages nothing, so the others need not wait until it is prepared. But check-plan tells from these
    // dependencies whether the first master is the only one (cli/checkPlan/outage.ts).
    const stages = staged.map(({ config }, stage) =>
        run.afterChecks(({ previous }) =>
            joinedMasters(previous).length > 1 && !previous.joined.has(config.name) ? initialized : stage,
        ),
    );
    const beforeFirst = [...stages, ...gates.following(staged.all)];
    return oneAtATime(masters, (master, earlier) =>
        master.reconcile(
            initialized,
            // The engine writes the whole state for each resource that gets a new master as a dependency.
            [...after, ...(earlier.length > 0 ? earlier : beforeFirst)],
            { by: staged.on(master), files: reversedUpgrade },
        ),
    );
}

/**
 * One resource stands for the updates of all masters, and for `upgrade.after`. The engine writes the whole state for each resource
 * whose dependencies change, so those of a worker must not name the masters. It orders deletes only by direct dependencies: a
 * worker that leaves may do so beside or after the masters of the same run. Its workloads have moved before (removal.ts).
 *
 * If a running cluster lacks that resource, `--target` would not create it. The last update stands in for it then.
 */
export function afterAllMasters(
    run: Run,
    { cluster, gates, waits }: ClusterContext,
    updated: Rollout<JoiningMaster>,
    opts: pulumi.CustomResourceOptions,
): Promise<pulumi.Resource> {
    const dependsOn = gates.behind(updated.all);
    const ready = new Bookkeeping(`${cluster}-masters-ready`, { input: true }, { ...opts, dependsOn });
    return run.afterChecks(({ previous }) => {
        const isMissing = previous.isInitialized && !previous.stashes.includes("masters-ready");
        const last = isMissing ? dependsOn[dependsOn.length - 1] : ready;
        waits.standsFor(last, dependsOn);
        return last;
    });
}

/**
 * Adopts one running master after another, while all new ones join. These become members of etcd in the order of their names:
 * their hosts see to that (hosts/steps/join.sh).
 */
export function joinMasters(masters: JoiningMaster[], after: pulumi.Resource[]): Rollout<JoiningMaster> {
    const adopted = masters.filter(({ config }) => config.adopt);
    const others = masters.filter(({ config }) => !config.adopt);
    return oneAtATime(adopted, (master, earlier) => master.join([...after, ...earlier])).and(
        allAtOnce(others, (master) => master.join(after)),
    );
}
