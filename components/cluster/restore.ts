import * as pulumi from "@pulumi/pulumi";
import type { ClusterPlan } from "../../config/clusterPlan";
import type { EncryptionKey } from "../hostFiles/keyRing";
import { revealed } from "../pulumi/markedSecrets";
import type { PreviousCluster } from "./previousCluster";

/** Name of the Stash, without that of the cluster. It is part of a URN: never change it. */
export const restoreRecord = "restore";

/**
 * `recover` writes this into the state, as a secret. The cluster is then created with the data of an upload. The record goes with the
 * first complete run, unless the cluster is a rehearsal.
 */
export interface RestoreRecord {
    snapshot: string;
    /** Of its object in the bucket. */
    prefix: string;
    /** Those that the upload has for its data. */
    keys: EncryptionKey[];
    /** Set if the original cluster lives on. */
    rehearsal?: { startsWorkloads: boolean };
}

export interface Restore {
    record: RestoreRecord;
    /** Where the upload is. Undefined once the cluster is initialized. */
    s3?: ClusterPlan["snapshots"]["s3"];
}

export function restoreRecordOf({ outputs }: Pick<PreviousCluster, "outputs">): RestoreRecord | undefined {
    return revealed(outputs.get(restoreRecord)?.input) as RestoreRecord | undefined;
}

/** @throws RunError if the snapshot cannot be fetched */
export function restoreOf(previous: PreviousCluster, { snapshots: { s3 } }: ClusterPlan): Restore | undefined {
    const record = restoreRecordOf(previous);
    if (!record || previous.isInitialized) {
        return record && { record };
    }
    if (!s3) {
        throw new pulumi.RunError(
            `The cluster is to be restored from the snapshot ${record.snapshot}, but snapshots.s3 is not set. No host was changed. Put that setting back.`,
        );
    }
    return { record, s3: { ...s3, prefix: record.prefix } };
}

/** A rehearsal uploads nothing. Its add-ons are restored like all objects, but no run waits for pods that must not start. */
export function asRehearsal(plan: ClusterPlan, restore: Restore | undefined): ClusterPlan {
    const rehearsal = restore?.record.rehearsal;
    return rehearsal
        ? {
              ...plan,
              snapshots: { ...plan.snapshots, s3: undefined },
              addons: rehearsal.startsWorkloads ? plan.addons : [],
          }
        : plan;
}

/** For the summary of a run. */
export function restoreMessages({ record, s3 }: Partial<Restore> = {}): string[] {
    const held = record?.rehearsal?.startsWorkloads ? "" : ", and starts no workload";
    return [
        ...(s3 ? [`The cluster gets the objects of the snapshot ${record?.snapshot}.`] : []),
        ...(record?.rehearsal ? [`This cluster is a rehearsal: it uploads no snapshot${held}.`] : []),
    ];
}
