import * as pulumi from "@pulumi/pulumi";
import { configuredKeys } from "../../adoption/broughtKeys";
import { createSnapshotKey, type SnapshotKeys, snapshotKeyResource } from "../../etcd/snapshotStore";
import type { DeliveredFile } from "../../hostFiles/delivery";
import { keysInFile, keysOfProviders, withoutRepeats } from "../../hostFiles/keyRing";
import { restoreKeyFiles } from "../../hostFiles/restoreKeys";
import { retiredKeys, retiredKeysRecord } from "../../pki/retiredKeys";
import { afterWork } from "../../pulumi/waiting";
import type { Run } from "../run";

export interface RestoreKeys {
    /** For each master. */
    files: pulumi.Output<DeliveredFile[]>;
    /** Only if the cluster has had `snapshots.s3`. */
    ofSnapshots?: Omit<SnapshotKeys, "pki">;
}

/**
 * Keeps the keys that snapshots need for as long as the cluster lives, whatever its settings are by then.
 * @param encryption the API servers' file
 */
export function keepRestoreKeys(run: Run, encryption: pulumi.Output<string> | undefined): RestoreKeys {
    const { inputs, plan, previous, cluster: parent } = run;
    const { broughtKeys } = run.runPlan;
    const hasKey = plan.snapshots.s3 || previous.outputs.has(snapshotKeyResource);
    const snapshotKey = hasKey ? createSnapshotKey(inputs.name, { parent }) : undefined;
    const retired = retiredKeys(previous.outputs, plan.encryption, broughtKeys);
    if (retired.length > 0) {
        const opts = { parent, dependsOn: afterWork<pulumi.Resource>(run.checked) };
        new pulumi.Stash(`${inputs.name}-${retiredKeysRecord}`, { input: pulumi.secret(retired) }, opts);
    }
    // The disks of a rehearsal do not get the key of the original's uploads.
    const onMasters = inputs.restore?.record.rehearsal ? undefined : snapshotKey;
    const files = pulumi.output(onMasters).apply((key) => restoreKeyFiles(key, retired));
    if (!snapshotKey) {
        return { files };
    }
    const own = keysOfProviders((broughtKeys ?? configuredKeys(plan))?.providers);
    const encryptionKeys = pulumi
        .output(encryption)
        .apply((file) => withoutRepeats([...(file ? keysInFile(file) : []), ...own, ...retired]));
    return { files, ofSnapshots: { snapshotKey, encryptionKeys } };
}
