import * as pulumi from "@pulumi/pulumi";
import { replacesAllMasters, takesSnapshots } from "../checks/masterReplacement";
import type { Run } from "../run";

/** If all masters are replaced, their local snapshots go with them. @throws RunError if no new master can take one */
export async function snapshotOnNewMaster(run: Run): Promise<void> {
    const { previous } = await run.checked;
    if (!replacesAllMasters(run.plan, previous) || !takesSnapshots(run.plan)) {
        return;
    }
    pulumi.log.info("takes a snapshot on a new master", run.cluster, undefined, true);
    await run.anyMaster.run(await run.scriptCommand("snapshot")).catch(({ message }: Error) => {
        throw new pulumi.RunError(
            `No new master could take a snapshot, so the former ones stay (${message}). If the step has begun, /var/log/kubeadm-ha/snapshot.log has more. Fix that, then run 'pulumi up' again.`,
        );
    });
}
