import * as pulumi from "@pulumi/pulumi";
import { storeSettings } from "../../etcd/snapshotStore";
import type { DeliveredFile } from "../../hostFiles/delivery";
import { firstDataFiles } from "../../hostFiles/firstData";
import { keyRing, withoutRepeats } from "../../hostFiles/keyRing";
import type { RestoredFiles } from "../../nodes/clusterContext";
import type { Run } from "../run";
import type { RestoreKeys } from "./restoreKeys";

/** What the hosts that initialize the cluster need to restore it; undefined unless this run does that. */
export function restoredFiles({ inputs, plan }: Run, { ofSnapshots }: RestoreKeys): RestoredFiles | undefined {
    const { record, s3 } = inputs.restore ?? {};
    if (!record || !s3 || !ofSnapshots) {
        return undefined;
    }
    const accounts = inputs.manifest?.objects.filter(({ kind }) => kind === "ServiceAccount") ?? [];
    const networkAccounts = accounts.map(({ metadata }) => `${metadata.namespace ?? "default"}/${metadata.name}`);
    const forEtcd = pulumi.all([ofSnapshots.snapshotKey, inputs.s3SecretAccessKey]).apply(([snapshotKey, secret]) =>
        firstDataFiles({
            plan,
            snapshot: record.snapshot,
            store: storeSettings(s3, secret),
            snapshotKey,
            networkAccounts,
        }),
    );
    // hosts/lib/control-plane/retired-keys.sh reads the data with these, and writes it with the present key.
    const forMaster = ofSnapshots.encryptionKeys.apply((own): DeliveredFile[] => {
        const keys = withoutRepeats([...record.keys, ...own]);
        const path = "/etc/kubernetes/pki/kubeadm-ha-uploaded-keys.yaml";
        return keys.length > 0 ? [{ path, mode: "0600", content: keyRing(keys) }] : [];
    });
    return { forEtcd: pulumi.secret(forEtcd), forMaster: pulumi.secret(forMaster) };
}
