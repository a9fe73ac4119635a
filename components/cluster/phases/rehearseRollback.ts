import * as pulumi from "@pulumi/pulumi";
import { rollBackFrom } from "../../../config/upgradePolicy";
import { type DeliveredFile, listFile } from "../../hostFiles/delivery";
import { Bookkeeping } from "../../pulumi/bookkeeping";
import { requireEngine } from "../../pulumi/programWork";
import { allSucceed } from "../../pulumi/waiting";
import { AnyMaster } from "../../ssh/anyMaster";
import { rollbackAttempts } from "../plan/rollback";
import type { Run } from "../run";
import { initializeCluster } from "./initializeCluster";
import { prepareControlPlane } from "./prepareControlPlane";
import { afterTurns } from "./waitForWorkers";

/**
 * Once the hosts have the older version beside the running one, rehearses the rollback on a copy of the data, and begins it.
 * Source: https://kubernetes.io/releases/version-skew-policy/
 * @returns what the first steps of the rollback depend on
 */
export function rehearseRollback(run: Run): Promise<pulumi.Resource> {
    const { plan, work } = run;
    const { initialized } = run.of(initializeCluster);
    const staged = run.resourcesSoFar();
    return run.afterChecks(async () => {
        if (!work.mayConnect) {
            await saveAttempts(run, rollBackFrom(plan));
            return initialized;
        }
        await run.planned.mayBegin;
        const last = await afterTurns(run, staged);
        if (last !== initialized || !(await allSucceed([initialized]))) {
            await saveAttempts(run);
            return last;
        }
        const accepted = listFile("accepted-losses", plan.upgrade.acceptLoss ?? []);
        await runScript(run, `rehearse-rollback ${plan.kubernetesVersion}`, [accepted]);
        await saveAttempts(run, rollBackFrom(plan));
        await runScript(run, "begin-rollback");
        return initialized;
    });
}

/** @param begunFrom given if this run lets nodes go back from that version */
export async function saveAttempts({ plan, previous, work, inputs, child }: Run, begunFrom?: string): Promise<void> {
    const input = { ...rollbackAttempts(plan, previous), ...(begunFrom && { begunFrom }) };
    if (input.begunFrom || input.reverted > 0) {
        await work.saved(new Bookkeeping(`${inputs.name}-rollback-attempts`, { input }, child));
    }
}

/** On the master that goes back first. */
async function runScript(run: Run, script: string, files: DeliveredFile[] = []): Promise<void> {
    const { name } = run.of(prepareControlPlane).on.config;
    await requireEngine(run.cluster);
    await new AnyMaster([name], run.inputs.access)
        .runOnce(await run.scriptCommand(script, files), (line) => void pulumi.log.info(line, run.cluster))
        .catch(({ message }: Error) => {
            throw new pulumi.RunError(`The rollback has stopped on ${name}:\n${message.trim()}`);
        });
}
