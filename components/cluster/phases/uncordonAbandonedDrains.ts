import { activeWorkers } from "../../../config/pools";
import type { NodeObject } from "../../workloads/objects";
import { parseRecord } from "../../workloads/readiness";
import type { Run } from "../run";
import { dueRollouts } from "../work/dueRollouts";
import { recordChanges } from "./recordChanges";

/** Uncordons the nodes whose drain an unfinished run has begun, unless this one continues it. */
export async function uncordonAbandonedDrains(run: Run): Promise<void> {
    const { plan, previous } = run;
    const { waits, recorded } = run.of(recordChanges);
    const rollouts = Object.values(dueRollouts(plan, previous, (await recorded).hosts));
    const isContinued = (node: NodeObject): boolean =>
        rollouts.some((due) => due.nodes.includes(node.name) && parseRecord(node.record, due.name));
    const { isUnfinished, record } = await recorded;
    // A destroy records nothing, and must also work without an API server.
    if (isUnfinished && record.isRecorded && previous.isInitialized && run.work.mayConnect) {
        const open = [...plan.masters, ...activeWorkers(plan)].filter(({ drained }) => !drained);
        await waits.watch.uncordon(
            open.map(({ name }) => name),
            isContinued,
        );
    }
}
