import { randomUUID } from "node:crypto";
import type { RestoreRecord } from "../../components/cluster/restore";
import { generationOf, keyOrder } from "../../components/hostFiles/encryptionConfiguration";
import type { UploadedCluster } from "../../components/hostFiles/uploadedCluster";
import { type RecoveredValues, recoveredNames } from "../../components/pki/recovered";
import type { ClusterPlan } from "../../config/clusterPlan";
import { type ProjectFields, readProject } from "../../config/files/readProject";
import { uploadPrefix } from "../../config/schema/snapshots";
import type { Bucket } from "../bucket";
import { storedSnapshots } from "../snapshots";
import { clusterKey, configOfStack, hostsOfStack } from "../stack/clusterHosts";
import type { Stack } from "../stack/stack";
import { releasesIn } from "./ownership";
import { livingOriginal, sharedAddresses, unfitSettings, unusableHosts } from "./rebuildCheck";
import type { CommandOptions } from "./recover";
import { isEmptyState, recoveredState, requireSecretsProvider } from "./recoveredState";
import { withRestore } from "./restoreInState";
import { identitiesIn, openUpload, type Upload } from "./upload";

export interface FromBucketOptions extends CommandOptions {
    /** File with a key that decrypts the uploads. */
    key: string;
    /** Default: the newest. */
    snapshot?: string;
    /** Makes this a rehearsal: the prefix of the original's uploads. */
    rehearse?: string;
    startWorkloads?: boolean;
}

const dangerOfAllLost =
    "Unless an external etcd still runs, that resets the cluster's remaining hosts, and stops their pods (docs/emergencies.md#all-masters-are-lost).";

/**
 * Builds a cluster again in an empty stack, on the hosts of the stack file, from an upload and its key. It writes the state, and runs
 * `pulumi up`, which also continues after an interruption.
 * @returns the exit status
 * @throws Error with the reasons if it refuses
 */
export async function recoverFromBucket(options: FromBucketOptions): Promise<number> {
    const { stack, agreed, say, rehearse, startWorkloads = false } = options;
    requireEmpty(stack);
    const identities = identitiesIn(options.key);
    const settings = stack.settings();
    if (!(clusterKey in settings)) {
        throw new Error(
            `The stack file has no ${clusterKey}, so the hosts are not known. A program of your own needs a backup of its state, and --all-lost. ${dangerOfAllLost} Nothing was changed.`,
        );
    }
    const hosts = hostsOfStack(settings);
    const { plan } = hosts;
    const ownPrefix = uploadPrefix(plan.snapshots.s3, stack.name);
    if (rehearse === ownPrefix) {
        refuse([
            `This stack has the original's prefix '${rehearse}', so a cluster that it creates later would upload there. Give it another snapshots.s3.prefix.`,
        ]);
    }
    const bucket = bucketOf(plan, settings, rehearse ?? ownPrefix);
    const stored = await storedSnapshots(bucket);
    if (stored instanceof Error || stored.length === 0) {
        const where = rehearse === undefined ? "Set snapshots.s3.prefix" : "Set --rehearse";
        const none = `The bucket ${bucket.bucket} has no snapshot with the prefix '${bucket.prefix}'. ${where} to that of the original, by default its stack's name and '/'`;
        throw new Error(`${stored instanceof Error ? `The ${stored.message}` : none}. Nothing was changed.`);
    }
    const upload = await openUpload({ bucket, stored, name: options.snapshot, identities, say });
    const { cluster, snapshot, keys } = upload;
    if (!cluster) {
        throw new Error(
            `The snapshot ${snapshot.name} lacks the cluster's CAs, because an earlier version has uploaded it. It needs the stack's state, and --all-lost. ${dangerOfAllLost} Nothing was changed.`,
        );
    }
    const setsEncryption = configOfStack(settings).config.encryption !== undefined;
    refuse([
        ...unfitSettings(plan, setsEncryption, cluster, upload.kubernetes),
        ...(rehearse === undefined ? await livingOriginal(cluster) : sharedAddresses(plan, cluster)),
    ]);
    say("Asks the hosts of the stack file …");
    refuse(await unusableHosts(hosts));

    const rehearsal = rehearse === undefined ? undefined : { startsWorkloads: startWorkloads };
    const record: RestoreRecord = {
        snapshot: snapshot.name,
        prefix: bucket.prefix,
        keys,
        ...(rehearsal && { rehearsal }),
    };
    const keepsPki = !rehearsal && hasWholePki(plan, cluster);
    say(inWords(plan, upload, record, keepsPki));
    if (!(await agreed())) {
        say("Nothing was changed.");
        return 1;
    }
    requireEmpty(stack); // the question may have been open for a long time
    const { endpoint, kubernetesVersion } = plan;
    const state = {
        project: (readProject(".") as ProjectFields).name,
        stack: stack.name,
        id: randomUUID(),
        outputs: { clusterName: stack.name, endpoint, kubernetesVersion, encryption: cluster.encryption },
        facts: { hosts: [], fieldManagers: {} },
        secrets: secretsOf(stack.name, plan, { ...upload, cluster }, keepsPki),
        ofSnapshots: { snapshotKey: cluster.snapshotKey, retired: [] },
        releases: releasesIn(upload.releases, rehearsal && !startWorkloads ? { ...plan, addons: [] } : plan),
        isComplete: true,
    };
    stack.changeState((empty) => withRestore(recoveredState(empty, state), stack.name, record));
    say("The state has the cluster's keys. If the following run fails or is interrupted, continue with 'pulumi up'.");
    return stack.up();
}

function requireEmpty(stack: Stack): void {
    const state = stack.state();
    if (!isEmptyState(state)) {
        throw new Error(
            [
                `The state of the stack ${stack.name} is not empty. Nothing was changed.`,
                "If an earlier 'recover --key' has written this state, continue with 'pulumi up'.",
                `If this is the state of the lost cluster, use --all-lost instead of --key. ${dangerOfAllLost}`,
                "Otherwise, use a new stack.",
            ].join("\n"),
        );
    }
    requireSecretsProvider(state, stack.name);
}

function bucketOf({ snapshots: { s3 } }: ClusterPlan, settings: Record<string, string>, prefix: string): Bucket {
    if (!s3) {
        throw new Error("The stack file has no snapshots.s3, so the bucket is not known. Nothing was changed.");
    }
    return { ...s3, prefix, secretAccessKey: settings["kubeadm-ha:s3SecretAccessKey"] };
}

function refuse(reasons: string[]): void {
    if (reasons.length > 0) {
        throw new Error([...reasons, "Nothing was changed."].join("\n"));
    }
}

/** With the user's own CAs, only the key for tokens comes from the upload. */
function hasWholePki({ pki: { external } }: ClusterPlan, { pki }: UploadedCluster): boolean {
    return external !== undefined || ["ca", "front-proxy-ca", "etcd/ca"].every((name) => `${name}.key` in pki);
}

function secretsOf(
    stack: string,
    plan: ClusterPlan,
    { cluster: { pki, encryption }, keys }: Required<Upload>,
    keepsPki: boolean,
): RecoveredValues {
    const names = recoveredNames(stack);
    const generations = encryption ? keyOrder(encryption).filter((generation) => generation > 0) : [];
    const inUse = generations.map((generation) => [
        names.encryptionKey(generation),
        keys.find(({ name }) => generationOf(name) === generation)?.secret,
    ]);
    return { ...(keepsPki && { [names.pki(plan.pki.generation)]: pki }), ...Object.fromEntries(inUse) };
}

function inWords(plan: ClusterPlan, { snapshot }: Upload, { rehearsal }: RestoreRecord, keepsPki: boolean): string {
    const hosts = [...plan.loadBalancers, ...plan.etcdHosts, ...plan.masters, ...plan.workers];
    const workloads = rehearsal?.startsWorkloads
        ? "Its workloads start with the original's Secrets, and can reach all that those give access to."
        : "It starts no workload.";
    return [
        `Creates a cluster at ${plan.endpoint} with the objects of the snapshot ${snapshot.name}, taken at ${snapshot.taken}.`,
        `Hosts: ${[...new Set(hosts.map(({ name }) => name))].join(", ")}`,
        "",
        rehearsal
            ? `This is a rehearsal: it never writes to the bucket. ${workloads}`
            : "The original's hosts must be lost, and not only unreachable from here. Otherwise, two clusters run the same workloads.",
        keepsPki || plan.pki.external
            ? "It has the original's CAs."
            : "It gets new CAs, so the original's kubeconfigs and tokens are not valid there.",
        "Snapshots do not have the data of volumes.",
        "",
    ].join("\n");
}
