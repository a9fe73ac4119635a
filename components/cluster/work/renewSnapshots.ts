import * as pulumi from "@pulumi/pulumi";
import { masked } from "../../../config/validation/secrets";
import type { ClusterStatus } from "../../hostReport/clusterStatus";
import { dueSnapshots, withNewSnapshots } from "../../hostReport/dueSnapshots";
import { AnyMaster } from "../../ssh/anyMaster";
import type { Run } from "../run";

/**
 * Takes snapshots if the last ones cannot be restored any more, as after a CA rotation or a change of the minor version, or if
 * the bucket has none. The hosts know that, and a failure leaves the run unfinished, so the next run asks them again.
 * @returns the status afterwards
 * @throws RunError if a member cannot take one
 */
export async function renewSnapshots(run: Run, status: ClusterStatus): Promise<ClusterStatus> {
    const due = dueSnapshots(status);
    for (const { host, stores } of due) {
        await pulumi.log.info(
            `takes a snapshot on ${host}, because the last one cannot be restored or is not in the bucket`,
            run.cluster,
        );
        const command = await run.scriptCommand(`snapshot ${stores ? "store" : "keep"}`);
        await new AnyMaster([host], run.inputs.access)
            .runOnce(command, () => {})
            .catch(({ message }: Error) => {
                throw new pulumi.RunError(
                    masked(
                        `The changes are applied, but the last snapshot cannot be restored or is not in the bucket, and a new one has failed on ${host}:\n${message.trim()}\nFix that, then run 'pulumi up' again.`,
                    ),
                );
            });
    }
    return withNewSnapshots(status, due);
}
