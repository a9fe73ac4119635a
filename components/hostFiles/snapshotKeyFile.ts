import type { DeliveredFile } from "./delivery";

/** The key that decrypts snapshots from S3, in the memory of a host while one step runs (hosts/lib/etcd/snapshot-store.sh). */
export function snapshotKeyFile(key: string | undefined): DeliveredFile[] {
    return key ? [{ path: "/run/kubeadm-ha/snapshot-identity", mode: "0600", content: key }] : [];
}
