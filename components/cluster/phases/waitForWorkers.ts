import type * as pulumi from "@pulumi/pulumi";
import { allSucceed } from "../../pulumi/waiting";
import type { Run } from "../run";
import { createKeys } from "./createKeys";
import { initializeCluster } from "./initializeCluster";

/** In a rollback, the masters follow all that is above: no kubelet or kube-proxy may be newer than an API server. */
export function waitForWorkers(run: Run): Promise<pulumi.Resource> {
    return run.work.start(afterTurns(run, run.resourcesSoFar()));
}

/**
 * Waits for these steps, the user's commands after them, and their nodes' workloads. The program does that waiting, because the state
 * must not get a master that depends on a worker.
 * @returns a dependency: a step that has failed, so that the engine skips what follows, or else one that all steps have
 */
export async function afterTurns(run: Run, steps: pulumi.Resource[]): Promise<pulumi.Resource> {
    const { gates, waits } = run.of(createKeys);
    const all = run.work.mayConnect ? gates.behind(steps) : [];
    const results = await Promise.all(all.map((step) => allSucceed([step])));
    await waits.after(steps);
    return all[results.indexOf(false)] ?? run.of(initializeCluster).initialized;
}
