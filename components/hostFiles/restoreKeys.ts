import { ageKey } from "./ageKey";
import type { DeliveredFile } from "./delivery";
import { type EncryptionKey, keyRing } from "./keyRing";

/** Names in /etc/kubernetes/pki on masters (hosts/lib/control-plane/restore-keys.sh). No API server reads these files. */
export const snapshotKeyOnMasters = "kubeadm-ha-snapshot-key.txt";
export const retiredKeysOnMasters = "kubeadm-ha-retired-keys.yaml";

/**
 * The keys that only restores need, as files for a step on a master.
 * @param snapshotKey in base64
 */
export function restoreKeyFiles(snapshotKey: string | undefined, retired: EncryptionKey[]): DeliveredFile[] {
    const file = (name: string, content: string): DeliveredFile[] => [
        { path: `/run/kubeadm-ha/restore-keys/${name}`, mode: "0600", content },
    ];
    return [
        ...(snapshotKey ? file(snapshotKeyOnMasters, ageKey(Buffer.from(snapshotKey, "base64")).identity) : []),
        ...(retired.length > 0 ? file(retiredKeysOnMasters, keyRing(retired)) : []),
    ];
}
