import * as pulumi from "@pulumi/pulumi";
import { showStatus } from "../../pulumi/status";
import { takesSnapshots } from "../plan/masterReplacement";
import { replacesAllMasters } from "../previousCluster";
import type { Run } from "../run";

/** If all masters are replaced, their local snapshots go with them. @throws RunError if no new master can take one */
export async function snapshotOnNewMaster(run: Run): Promise<void> {
    if (!replacesAllMasters(run.plan, run.previous) || !takesSnapshots(run.plan)) {
        return;
    }
    showStatus("takes a snapshot on a new master", run.cluster);
    await run.anyMaster.run(await run.scriptCommand("snapshot")).catch(({ message }: Error) => {
        throw new pulumi.RunError(
            `No new master could take a snapshot, so the former ones stay (${message}). If the step has begun, /var/log/kubeadm-ha/snapshot.log has more. Fix that, then run 'pulumi up' again.`,
        );
    });
}
