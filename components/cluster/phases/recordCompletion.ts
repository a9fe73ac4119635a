import { requireNoFailure } from "../../pulumi/failedResources";
import type { Run } from "../run";
import { recordChanges } from "./recordChanges";

/** From here on, the next run has nothing of this one to continue, except for the removal of hosts. */
export async function recordCompletion(run: Run): Promise<void> {
    await (await run.of(recordChanges).recorded).record.markComplete();
    requireNoFailure();
}
