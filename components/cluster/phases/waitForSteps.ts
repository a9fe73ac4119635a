import * as pulumi from "@pulumi/pulumi";
import { requireNoFailure } from "../../pulumi/failedResources";
import { leavingHosts } from "../previousCluster";
import type { Run } from "../run";
import { someNames } from "../someNames";
import { changeTaints } from "./changeTaints";
import { freeLostClaims } from "./freeLostClaims";
import { installAddons } from "./installAddons";
import { recordChanges } from "./recordChanges";
import { recordRollbacks } from "./recordRollbacks";
import { startRestoredPods } from "./startRestoredPods";

/**
 * Waits until all resources have succeeded, and the workloads of all drained nodes run again. Returns whether the run may go on: not in a
 * preview, and not if steps were left out.
 * @throws RunError if a resource has failed. Pulumi deletes nothing before the program has succeeded, so that keeps every host
 */
export async function waitForSteps(run: Run): Promise<boolean> {
    const { plan, previous, work } = run;
    const { waits, recorded } = run.of(recordChanges);
    const late = [run.of(changeTaints), run.of(installAddons).addons.objectResources(), run.of(recordRollbacks)];
    const resources = work.start(Promise.all([run.resourcesSoFar(), ...late]));
    const { record } = await recorded;
    await run.planned.mayBegin;
    if (!work.mayConnect) {
        await record.markComplete();
        return false;
    }
    const hasSucceeded = await work.mayFollow((await resources).flat());
    await Promise.all([run.of(freeLostClaims), run.of(startRestoredPods)]);
    await waits.finished();
    if (!hasSucceeded) {
        await record.markUnfinished();
    }
    requireNoFailure();
    if (!hasSucceeded) {
        refuseLeaving(leavingHosts(plan, previous).map(({ name }) => name));
    }
    return hasSucceeded;
}

/** For steps that did not run, although no failure is known: `--target`, or a machine of a program in another language. */
function refuseLeaving(hosts: string[]): void {
    if (hosts.length > 0) {
        throw new pulumi.RunError(
            `No host leaves, because steps of this run have failed or were left out. To remove ${someNames(hosts)}, run 'pulumi up' again, without --target or --exclude. For a destroy, put them back into the configuration.`,
        );
    }
}
