import type * as pulumi from "@pulumi/pulumi";
import type { ClusterStepArgs } from "../nodes/clusterContext";
import type { HostStep } from "../ssh/hostStep";
import type { LastState, Run } from "./run";

/**
 * Encrypts all data again with the present key, after all API servers can read with it. Without it, a rotation could
 * remove a key that data in etcd still needs.
 */
export function encryptAgain({ plan, pki, on, after }: ClusterStepArgs, opts: pulumi.CustomResourceOptions): void {
    if (plan.encryption) {
        const { generation, rotate, resources } = plan.encryption;
        const phase = `${generation}${rotate ? `-${rotate}` : ""}`;
        const inputs = { args: [phase, ...resources], files: pki.administratorFiles };
        on.host.register("encryption", inputs, { ...opts, dependsOn: after });
    }
}

/**
 * The joins that `encryptAgain` waits for. In the very first run of a new cluster, every API server starts with the same keys. So
 * the step runs beside the joins of the other masters.
 * @param own the join of the master that runs the step
 */
export function joinsBeforeEncryption(run: Run, joins: HostStep[], own: HostStep): Promise<HostStep>[] {
    return joins.map((join) => run.afterChecks((last) => (isFirstRun(last) && !run.plan.adopted ? own : join)));
}

/** An interrupted run may have left other keys on a master, but only after the state has got the step that prepares it. */
function isFirstRun({ previous }: LastState): boolean {
    return !previous.hasRun && previous.steps.length === 0;
}
