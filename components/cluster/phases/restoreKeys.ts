import * as pulumi from "@pulumi/pulumi";
import { configuredKeys } from "../../adoption/broughtKeys";
import { createSnapshotKey, type SnapshotKeys, snapshotKeyResource } from "../../etcd/snapshotStore";
import type { DeliveredFile } from "../../hostFiles/delivery";
import { keysInFile, keysOfProviders, withoutRepeats } from "../../hostFiles/keyRing";
import { restoreKeyFiles } from "../../hostFiles/restoreKeys";
import { retiredKeys, retiredKeysRecord } from "../../pki/retiredKeys";
import type { Run } from "../run";

export interface RestoreKeys {
    /** For each master. */
    files: pulumi.Output<DeliveredFile[]>;
    /** Only with `snapshots.s3`. */
    forUploads?: SnapshotKeys;
}

/**
 * Keeps the keys that snapshots need for as long as the cluster lives, whatever its settings are by then.
 * @param encryption the API servers' file
 */
export function keepRestoreKeys(run: Run, encryption: pulumi.Output<string> | undefined): RestoreKeys {
    const { inputs, plan, cluster: parent } = run;
    const create = (): pulumi.Output<string> => createSnapshotKey(inputs.name, { parent });
    const inUse = plan.snapshots.s3 && create();
    const snapshotKey =
        inUse ?? run.afterChecks(({ previous }) => (previous.outputs.has(snapshotKeyResource) ? create() : undefined));
    const retired = run.afterChecks(({ previous, broughtKeys }) => {
        const keys = retiredKeys(previous.outputs, plan.encryption, broughtKeys);
        if (keys.length > 0) {
            new pulumi.Stash(`${inputs.name}-${retiredKeysRecord}`, { input: pulumi.secret(keys) }, { parent });
        }
        return keys;
    });
    const files = pulumi.all([pulumi.output(snapshotKey), retired]).apply(([key, keys]) => restoreKeyFiles(key, keys));
    if (!inUse) {
        return { files };
    }
    const own = run.afterChecks(({ broughtKeys }) => keysOfProviders((broughtKeys ?? configuredKeys(plan))?.providers));
    const encryptionKeys = pulumi
        .all([encryption ?? "", own, retired])
        .apply(([file, ...others]) => withoutRepeats([...(file ? keysInFile(file) : []), ...others.flat()]));
    return { files, forUploads: { snapshotKey: inUse, encryptionKeys } };
}
