import type * as pulumi from "@pulumi/pulumi";
import type { ClusterContext } from "../../nodes/clusterContext";
import { type JoiningMaster, reversedUpgrade } from "../../nodes/joiningMaster";
import { allAtOnce, oneAtATime, type Rollout } from "../../nodes/rollout";
import type { HostStep } from "../../ssh/hostStep";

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
    masters: JoiningMaster[],
    initialized: HostStep,
    staged: Rollout<JoiningMaster>,
    after: pulumi.Resource[],
): Rollout<JoiningMaster> {
    return oneAtATime(masters, (master, earlier) =>
        master.reconcile(
            initialized,
            // The engine writes the whole state for each resource that gets a new master as a dependency.
            [...after, ...(earlier.length > 0 ? earlier : staged.all)],
            { by: staged.on(master), files: reversedUpgrade },
        ),
    );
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
