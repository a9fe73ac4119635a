import { type FailedAt, failedAtInWords } from "../components/ssh/failure";
import { type Bucket, listObjects } from "./bucket";
import { type Outcome, runStep } from "./hostSteps";
import { byContents, type Contents } from "./snapshotOrder";
import type { ClusterInState, HostInState } from "./stack/clusterInState";
import { table } from "./table";

/** A snapshot of etcd on the host of a member (hosts/lib/etcd/snapshots.sh), or in S3. */
export interface Snapshot extends Contents {
    /** Its time ("2026-12-20T12-39-56Z"), or "before-CHANGE". */
    name: string;
    /** Bytes; for a stored one, after compression. */
    size: number;
    /** Number of objects; unknown for a stored one. */
    keys?: number;
    /** Version of Kubernetes; unknown for a stored one. */
    kubernetes?: string;
    /** Why it cannot be restored; unknown for a stored one. */
    obstacle?: string;
    /** Its key in the bucket, without the prefix. Only if this machine has listed it. */
    object?: string;
}

export interface ListedSnapshots {
    /** Those with the latest writes come first. */
    snapshots: Snapshot[];
    /** Hosts that have given no list, with the reason. */
    silent: Map<string, string>;
    /** For the same hosts. */
    failedAt: Map<string, FailedAt>;
    /** Hosts that cannot list the bucket, or "this machine", with the reason. */
    unlisted: Map<string, string>;
    /** Masters that an unfinished restore needs. */
    keepingSettings: string[];
}

/** Asks hosts for their snapshots. Those without an etcd member have none. */
export async function listSnapshots(hosts: HostInState[], say: (words: string) => void): Promise<ListedSnapshots> {
    return listed(await runStep({ hosts, step: "list-snapshots", say }));
}

/** Asks the hosts of etcd. If none of them can list the bucket, this machine does. */
export async function listAllSnapshots(
    { etcdHosts, bucket }: ClusterInState,
    say: (words: string) => void,
): Promise<ListedSnapshots> {
    const ofHosts = await listSnapshots(etcdHosts, say);
    const { snapshots, silent, unlisted } = ofHosts;
    if (!bucket || etcdHosts.some(({ name }) => !silent.has(name) && !unlisted.has(name))) {
        return ofHosts;
    }
    const stored = await storedSnapshots(bucket);
    return stored instanceof Error
        ? { ...ofHosts, unlisted: new Map([...unlisted, ["this machine", stored.message]]) }
        : { ...ofHosts, snapshots: byContents([...snapshots, ...stored]) };
}

/** Lists the bucket from this machine, newest first. Only a time may follow the prefix, as in hosts/lib/etcd/snapshot-store.sh. */
export async function storedSnapshots(bucket: Bucket): Promise<Snapshot[] | Error> {
    try {
        const found = (await listObjects(bucket)).flatMap(({ name, size }) => {
            const time = /^(\d{4}-\d\d-\d\dT\d\d-\d\d-\d\dZ)\.tar(\.gz)?\.age$/.exec(name)?.[1];
            return time ? [{ ...storedSnapshot(time, size), object: name }] : [];
        });
        return byContents(found);
    } catch (error) {
        const where = `${bucket.endpoint}, bucket ${bucket.bucket}`;
        return new Error(`snapshots cannot be listed at ${where}: ${(error as Error).message}`);
    }
}

export function listed(outcomes: Map<string, Outcome>): ListedSnapshots {
    const snapshots: Snapshot[] = [];
    const silent = new Map<string, string>();
    const failedAt = new Map<string, FailedAt>();
    const unlisted = new Map<string, string>();
    const keepingSettings: string[] = [];
    for (const [host, outcome] of outcomes) {
        if ("failed" in outcome) {
            silent.set(host, outcome.failed);
            failedAt.set(host, outcome.failedAt);
            continue;
        }
        for (const line of outcome.stdout.split("\n").filter(Boolean)) {
            if (line === "keeps-settings") {
                keepingSettings.push(host);
            } else if (line.startsWith("unlisted=")) {
                unlisted.set(host, line.slice("unlisted=".length));
            } else if (line.startsWith("name=")) {
                snapshots.push(parse(host, line));
            }
        }
    }
    // Each host lists the stored ones.
    const all = new Map(snapshots.map((one) => [`${one.host} ${one.name}`, one]));
    return { snapshots: byContents([...all.values()]), silent, failedAt, unlisted, keepingSettings };
}

/** "KEY=VALUE<tab>KEY=VALUE…" */
function parse(host: string, line: string): Snapshot {
    const values = Object.fromEntries(line.split("\t").map((pair) => pair.split("=", 2)));
    const { name, taken, kubernetes, size, keys, stored, revision, members, obstacle } = values as Record<
        string,
        string
    >;
    if (stored) {
        return storedSnapshot(name, Number(size));
    }
    return {
        name,
        taken,
        size: Number(size),
        host,
        kubernetes,
        keys: Number(keys),
        ...(revision && { revision: Number(revision) }),
        ...(members === "" && { stale: true }), // only a member with a quorum lists them
        ...(obstacle && { obstacle }),
    };
}

/** Its name tells when it was taken. The time of the object is that of its upload, or of a later copy. */
function storedSnapshot(name: string, size: number): Snapshot {
    return { name, taken: name.replace(/T(\d\d)-(\d\d)-/, "T$1:$2:"), size };
}

/** Describes snapshots in a table, for a person who chooses one. */
export function snapshotsInWords({ snapshots, silent, failedAt, unlisted }: ListedSnapshots): string {
    const rows = snapshots.map(({ host, name, taken, size, keys, kubernetes, revision, obstacle, stale }) => [
        name,
        host ?? "(S3)",
        taken,
        `${Math.ceil(size / 1_048_576)} MiB`,
        String(keys ?? ""),
        String(revision ?? ""),
        kubernetes ?? "",
        obstacle ? `cannot be restored: ${obstacle}` : stale ? "its member had no quorum" : "",
    ]);
    const titles = ["snapshot", "host", "taken", "size", "objects", "revision", "Kubernetes", "note"];
    return [
        table(titles, rows),
        ...[...failedAt].map(([host, at]) => `${host} ${failedAtInWords(at)}: ${silent.get(host)}`),
        ...[...unlisted].map(([host, reason]) => `${host}: ${reason}`),
    ].join("\n");
}
