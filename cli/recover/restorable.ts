import type { Snapshot } from "../snapshots";
import type { Upload } from "./upload";

/** The snapshots in the bucket, newest first; or why they are not known. Undefined: the cluster has no bucket. */
export type Restorable = Snapshot[] | Error | undefined;

/**
 * Says what is left of a cluster whose etcd is lost, before the user agrees to reset the other hosts.
 * @param local those on hosts that still answer, newest first
 * @param chosen the one that the next run restores
 */
export function restorableInWords(stored: Restorable, local: Snapshot[] = [], chosen?: Upload): string[] {
    if (local.length === 0) {
        return storedInWords(stored, chosen);
    }
    const [{ host, name }] = local;
    return [
        `${host} still has the snapshot ${name}. Copy it from /var/lib/kubeadm-ha/snapshots before you continue.`,
        ...(stored instanceof Error || stored?.length ? storedInWords(stored, chosen) : []),
    ];
}

function storedInWords(stored: Restorable, chosen: Upload | undefined): string[] {
    const ownCopy = "Unless you have a copy of one, all objects of the cluster are lost.";
    if (stored instanceof Error) {
        return [
            `It is not known whether there is a snapshot to restore: ${stored.message}`,
            "Look into the bucket before you continue.",
        ];
    }
    if (!stored?.length) {
        const reason = stored ? "the bucket has none" : "snapshots.s3 is not set, so they were only on the lost hosts";
        return [`There is no snapshot to restore: ${reason}.`, ownCopy];
    }
    if (!chosen) {
        return ["The cluster is empty, and starts its add-ons, although the bucket has snapshots."];
    }
    const { name, taken } = chosen.snapshot;
    const rank = name === stored[0].name ? "the newest" : "one";
    return [
        `Snapshot to restore: ${name}, ${rank} of ${stored.length} in S3. All changes after ${taken} are lost.`,
        `It needs the minor version of Kubernetes ${chosen.kubernetes}.`,
    ];
}
