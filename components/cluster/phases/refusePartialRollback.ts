import * as pulumi from "@pulumi/pulumi";
import { otherOperations } from "../plan/versionSkew";
import type { Run } from "../run";
import { recordChanges } from "./recordChanges";

/** The workers go back first, and nothing on them asks for the rehearsal. @throws RunError if the engine does not record this run */
export async function refusePartialRollback(run: Run): Promise<void> {
    const { record } = await run.of(recordChanges).recorded;
    if (run.runPlan.isRollback && run.work.mayConnect && !record.isRecorded) {
        throw new pulumi.RunError(
            `Only a whole 'pulumi up' can begin a rollback. No host was changed. Run that without --target. ${otherOperations(run.plan.upgrade.rollBackFrom as string)}.`,
        );
    }
}
