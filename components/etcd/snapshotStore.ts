import * as pulumi from "@pulumi/pulumi";
import * as random from "@pulumi/random";
import type { ClusterPlan } from "../../config/clusterPlan";
import { uploadPrefix } from "../../config/schema/snapshots";
import { ConfigError } from "../../config/validation/configError";
import { ageKey } from "../hostFiles/ageKey";
import { shellSettings } from "../hostFiles/hostSettings";
import { type EncryptionKey, keyRing } from "../hostFiles/keyRing";
import { uploadedCluster } from "../hostFiles/uploadedCluster";
import { irreplaceable } from "../pulumi/irreplaceable";
import type { Host } from "../ssh/host";

export interface SnapshotStoreArgs {
    cluster: string;
    plan: ClusterPlan;
    secretAccessKey?: pulumi.Input<string>;
    /** Only with `snapshots.s3`. */
    keys?: SnapshotKeys;
    /** Hosts with etcd members, and the steps by which they have joined. */
    members: { host: Host; joined: pulumi.Resource }[];
}

/** Secrets. */
export interface SnapshotKeys {
    /** Decrypts stored snapshots. In base64. */
    snapshotKey: pulumi.Output<string>;
    /** All that data in etcd may need. */
    encryptionKeys: pulumi.Output<EncryptionKey[]>;
    /** As `UploadedCluster` has it. */
    pki: pulumi.Output<Record<string, string>>;
}

/** Name of the resource with the key that decrypts stored snapshots, without that of the cluster. */
export const snapshotKeyResource = "snapshot-key";

export const snapshotKeyName = (cluster: string) => `${cluster}-${snapshotKeyResource}`;

/** Returns the key, in base64. */
export function createSnapshotKey(cluster: string, opts: pulumi.CustomResourceOptions): pulumi.Output<string> {
    return irreplaceable("base64", new random.RandomBytes(snapshotKeyName(cluster), { length: 32 }, opts)).base64;
}

/**
 * Lets the hosts store their snapshots in S3. They encrypt them for the cluster's snapshot key and for the user's recipients, and
 * add the keys of the data in them, and what builds the cluster again.
 */
export function storeSnapshots(
    { cluster, plan, secretAccessKey, keys, members }: SnapshotStoreArgs,
    opts: pulumi.CustomResourceOptions,
): void {
    const { s3, recipients } = plan.snapshots;
    if (!s3 || !keys) {
        return;
    }
    const files = pulumi
        .all([keys.snapshotKey, keys.encryptionKeys, keys.pki, secretAccessKey])
        .apply(([own, ofData, pki, secret]) => [
            {
                path: "/etc/kubeadm-ha/snapshot-store.conf.new",
                mode: "0600",
                content: shellSettings({
                    ...storeSettings({ ...s3, prefix: uploadPrefix(s3, cluster) }, secret),
                    RECIPIENTS: [ageKey(Buffer.from(own, "base64")).recipient, ...recipients].join(" "),
                }),
            },
            ...(ofData.length > 0
                ? [{ path: "/run/kubeadm-ha/key-ring.yaml", mode: "0600", content: keyRing(ofData) }]
                : []),
            {
                path: "/run/kubeadm-ha/cluster.json",
                mode: "0600",
                content: JSON.stringify(uploadedCluster(plan, pki, own)),
            },
        ]);
    for (const { host, joined } of members) {
        host.register("store-snapshots", { files: pulumi.secret(files) }, { ...opts, dependsOn: joined });
    }
}

/** The variables of hosts/lib/etcd/s3.sh. */
export function storeSettings(s3: NonNullable<ClusterPlan["snapshots"]["s3"]>, secret = ""): Record<string, string> {
    return {
        S3_ENDPOINT: s3.endpoint.replace(/\/$/, ""),
        S3_BUCKET: s3.bucket,
        S3_REGION: s3.region,
        S3_PREFIX: s3.prefix ?? "",
        S3_ACCESS_KEY: s3.accessKeyId,
        S3_SECRET_KEY: secret,
        S3_DAYS: String(s3.keepDays),
    };
}

/** @throws ConfigError if snapshots are stored, but the secret of the access key is missing */
export function requireSecretAccessKey({ snapshots }: ClusterPlan, secret: pulumi.Input<string> | undefined): void {
    if (snapshots.s3 && secret === undefined) {
        const words = "is missing, but snapshots.s3 needs it: pulumi config set --secret s3SecretAccessKey";
        throw new ConfigError([{ path: "s3SecretAccessKey", words }]);
    }
}
