import { activeWorkers } from "../../../config/pools";
import type { Run } from "../run";
import { recordChanges } from "./recordChanges";

/** Removes the cordons, the annotations and the standby that an unfinished run has left. */
export async function clearDrains(run: Run): Promise<void> {
    const { waits, recorded } = run.of(recordChanges);
    const { isUnfinished, record } = await recorded;
    if (isUnfinished && record.isRecorded) {
        await waits.watch.clearDrains([...run.plan.masters, ...activeWorkers(run.plan)]);
        await waits.standby.publish();
    }
}
