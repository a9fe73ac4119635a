import type * as pulumi from "@pulumi/pulumi";
import { rollBackFrom } from "../../../config/upgradePolicy";
import { Bookkeeping } from "../../pulumi/bookkeeping";
import { usedSettings } from "../plan/rollback";
import type { Run } from "../run";
import { saveAttempts } from "./rehearseRollback";
import { updateMasters } from "./updateMasters";

/** Saves that `upgrade.rollBackFrom` has been used, once the masters have the older version or the rollback is reverted. */
export function recordRollbacks(run: Run): Promise<pulumi.Resource[]> {
    const { plan, previous, inputs, runPlan } = run;
    const dependsOn = rollBackFrom(plan) ? run.of(updateMasters).updated.all : [];
    return run.afterChecks(async () => {
        const input = usedSettings(plan, previous).join(" ");
        const used = input ? [new Bookkeeping(`${inputs.name}-rollbacks`, { input }, { ...run.child, dependsOn })] : [];
        if (!runPlan.isRollback) {
            await saveAttempts(run);
        }
        return used;
    });
}
