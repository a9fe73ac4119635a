import * as pulumi from "@pulumi/pulumi";
import { requireNoFailure } from "../../pulumi/failedResources";
import { leavingHosts } from "../previousCluster";
import type { Run } from "../run";
import { someNames } from "../someNames";
import type { Changes } from "./changes";

export type Resources = pulumi.Resource[] | Promise<pulumi.Resource[]>;

/**
 * Lets the program work when all resources have succeeded, and the workloads of all drained nodes run again. Pulumi deletes
 * nothing before the program has succeeded, so an error keeps every host. The work has no resources, because any master will do for it.
 * @param after all resources of the cluster
 * @param check must pass before the changes count as complete. Neither it nor `last` runs in a preview
 */
export function beforeDeletes(
    run: Run,
    changes: Changes,
    after: Resources[],
    check: () => Promise<void>,
    last: () => Promise<void>,
): Promise<void> {
    const resources = run.work.start(Promise.all(after));
    return run.afterChecks(async ({ previous }) => {
        const { record } = await changes.recorded;
        await run.planned.mayBegin;
        if (!run.work.mayConnect) {
            return record.markComplete();
        }
        const hasSucceeded = await run.work.mayFollow((await resources).flat());
        await changes.waits.finished();
        if (hasSucceeded) {
            requireNoFailure();
            await check();
        }
        await (hasSucceeded ? record.markComplete() : record.markUnfinished());
        requireNoFailure();
        await (hasSucceeded ? last() : refuseLeaving(leavingHosts(run.plan, previous).map(({ name }) => name)));
        run.mayRemove = hasSucceeded;
    });
}

/** For steps that did not run, although no failure is known: `--target`, or a machine of a program in another language. */
function refuseLeaving(hosts: string[]): void {
    if (hosts.length > 0) {
        throw new pulumi.RunError(
            `No host leaves, because steps of this run have failed or were left out. To remove ${someNames(hosts)}, run 'pulumi up' again, without --target or --exclude. For a destroy, put them back into the configuration.`,
        );
    }
}
