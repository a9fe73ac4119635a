import type * as pulumi from "@pulumi/pulumi";
import type { JoiningMaster } from "../../nodes/joiningMaster";
import { reversedUpgrade } from "../../nodes/joiningMaster";
import type { Rollout } from "../../nodes/rollout";
import { oneAtATime } from "../../nodes/rollout";
import { Bookkeeping } from "../../pulumi/bookkeeping";
import { joinedMasters } from "../previousCluster";
import type { Run } from "../run";
import { createKeys } from "./createKeys";
import { forgetLostNodes } from "./forgetLostNodes";
import { grantAccess } from "./grantAccess";
import { initializeCluster } from "./initializeCluster";
import { prepareControlPlane } from "./prepareControlPlane";
import { recordChanges } from "./recordChanges";
import { stageMasters } from "./stageMasters";
import { waitForWorkers } from "./waitForWorkers";

export interface UpdatedMasters {
    updated: Rollout<JoiningMaster>;
    /** Stands for all of these steps, and for `upgrade.after`. */
    ready: pulumi.Resource;
}

/** Gives one running master after another the configured version and settings. On a new master, nothing runs. */
export function updateMasters(run: Run): UpdatedMasters {
    const { previous } = run;
    const { gates } = run.of(createKeys);
    const { masters, balancers } = run.of(prepareControlPlane);
    const { initialized } = run.of(initializeCluster);
    const { lost, forgotten } = run.of(forgetLostNodes);
    const staged = run.of(stageMasters);
    const after = [run.of(grantAccess), ...balancers.ready, ...forgotten, run.ifEarlier(waitForWorkers) ?? initialized];
    // A new master stages nothing, so the others need not wait until it is prepared.
    const isNew = (name: string): boolean => joinedMasters(previous).length > 1 && !previous.joined.has(name);
    const stages = staged.map(({ config }, stage) => (isNew(config.name) ? initialized : stage));
    const beforeFirst = [...stages, ...gates.following(staged.all)];
    const updated = oneAtATime(masters, (master, earlier) =>
        master.reconcile(
            initialized,
            // The engine writes the whole state for each resource that gets a new master as a dependency.
            [...after, ...(earlier.length > 0 ? earlier : beforeFirst)],
            { by: staged.on(master), files: reversedUpgrade },
        ),
    );
    for (const host of lost.filter(({ revoked }) => revoked)) {
        host.forgetAgain(updated.all);
    }
    return { updated, ready: standIn(run, gates.behind(updated.all)) };
}

/**
 * The engine writes the whole state for each resource whose dependencies change, so those of a worker must not name the masters.
 * If a running cluster lacks this resource, `--target` would not create it. The last step stands in for it then.
 */
function standIn(run: Run, dependsOn: pulumi.Resource[]): pulumi.Resource {
    const { inputs, previous } = run;
    const ready = new Bookkeeping(`${inputs.name}-masters-ready`, { input: true }, { ...run.child, dependsOn });
    const isMissing = previous.isInitialized && !previous.stashes.includes("masters-ready");
    const last = isMissing ? dependsOn[dependsOn.length - 1] : ready;
    run.of(recordChanges).waits.standsFor(last, dependsOn);
    return last;
}
