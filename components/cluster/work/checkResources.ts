import * as pulumi from "@pulumi/pulumi";
import { planMachines } from "../plan/planRun";
import type { Findings, Run } from "../run";
import { checkFingerprints } from "./fingerprints";
import { readMachines } from "./machineFacts";

/**
 * Checks what only the engine can tell: what it does to the cluster's keys, and to the machines of the same program. Then says what
 * the run does.
 * @throws RunError if the run would harm the cluster
 */
export async function checkResources(run: Run): Promise<Findings> {
    const { inputs, runPlan, cluster } = run;
    inputs.migration.requireDone(inputs.previous);
    const nextRecord = await checkFingerprints(run);
    const machines = await readMachines(inputs);
    for (const warning of planMachines(inputs, runPlan, machines, pulumi.runtime.isDryRun())) {
        pulumi.log.warn(warning, cluster);
    }
    for (const line of runPlan.summary) {
        pulumi.log.info(line, cluster);
    }
    return { machines, nextRecord };
}
