import * as pulumi from "@pulumi/pulumi";
import { masked } from "../../../config/validation/secrets";
import type { ClusterStatus } from "../../hostReport/clusterStatus";
import { dueSnapshots, withNewSnapshots } from "../../hostReport/dueSnapshots";
import { AnyMaster } from "../../ssh/anyMaster";
import { takesSnapshots } from "../checks/masterReplacement";
import { replacesAllMasters } from "../previousCluster";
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

/**
 * Takes snapshots if the last ones cannot be restored any more, as after a CA rotation or a change of the minor version. The hosts
 * know that, and a failure leaves the run unfinished, so the next run asks them again.
 * @returns the status afterwards
 * @throws RunError if a member cannot take one
 */
export async function renewSnapshots(run: Run, status: ClusterStatus): Promise<ClusterStatus> {
    const due = dueSnapshots(status);
    for (const { host, stores } of due) {
        await pulumi.log.info(`takes a snapshot on ${host}, because the last one cannot be restored`, run.cluster);
        const command = await run.scriptCommand(`snapshot ${stores ? "store" : "keep"}`);
        await new AnyMaster([host], run.inputs.access)
            .runOnce(command, () => {})
            .catch(({ message }: Error) => {
                throw new pulumi.RunError(
                    masked(
                        `The changes are applied, but the last snapshot cannot be restored, and a new one has failed on ${host}:\n${message.trim()}\nFix that, then run 'pulumi up' again.`,
                    ),
                );
            });
    }
    return withNewSnapshots(status, due);
}
