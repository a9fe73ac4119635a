import type { Snapshot } from "../snapshots";

/** The snapshots in the bucket, newest first; or why they are not known. Undefined: the cluster has no bucket. */
export type Restorable = Snapshot[] | Error | undefined;

/**
 * Says what is left of a cluster whose etcd is lost, before the user agrees to reset the other hosts.
 * @param local those on hosts that still answer, newest first
 */
export function restorableInWords(stored: Restorable, local: Snapshot[] = []): string[] {
    if (local.length === 0) {
        return storedInWords(stored);
    }
    const [{ host, name }] = local;
    return [
        `${host} still has the snapshot ${name}. Copy it from /var/lib/kubeadm-ha/snapshots before you continue.`,
        ...(stored instanceof Error || stored?.length ? storedInWords(stored) : []),
    ];
}

function storedInWords(stored: Restorable): string[] {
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
    const [{ name, taken }] = stored;
    return [`Snapshot to restore: ${name}, the newest of ${stored.length} in S3. All changes after ${taken} are lost.`];
}
