import { type FailedAt, failedAtInWords } from "../components/ssh/failure";
import { type Outcome, runStep } from "./hostSteps";
import type { HostInState } from "./stack/clusterInState";
import { table } from "./table";

/** A snapshot of etcd on the host of a member (hosts/lib/etcd/snapshots.sh). */
export interface Snapshot {
    /** Undefined: it is stored in S3. */
    host?: string;
    /** Its time ("2026-12-20T12-39-56Z"), or "before-CHANGE". */
    name: string;
    /** RFC 3339 */
    taken: string;
    /** Bytes; for a stored one, after compression. */
    size: number;
    /** Number of objects; unknown for a stored one. */
    keys?: number;
    /** Version of Kubernetes; unknown for a stored one. */
    kubernetes?: string;
}

export interface ListedSnapshots {
    /** Newest first. */
    snapshots: Snapshot[];
    /** Hosts that have given no list, with the reason. */
    silent: Map<string, string>;
    /** For the same hosts. */
    failedAt: Map<string, FailedAt>;
    /** Hosts that cannot list the bucket, with the reason. */
    unlisted: Map<string, string>;
    /** Masters that an unfinished restore needs. */
    keepingSettings: string[];
}

/** Asks hosts for their snapshots. Those without an etcd member have none. */
export async function listSnapshots(hosts: HostInState[], say: (words: string) => void): Promise<ListedSnapshots> {
    return listed(await runStep({ hosts, step: "list-snapshots", say }));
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
    const newestFirst = [...all.values()].sort((one, other) => other.taken.localeCompare(one.taken));
    return { snapshots: newestFirst, silent, failedAt, unlisted, keepingSettings };
}

/** "KEY=VALUE<tab>KEY=VALUE…" */
function parse(host: string, line: string): Snapshot {
    const values = Object.fromEntries(line.split("\t").map((pair) => pair.split("=", 2)));
    const { name, taken, kubernetes, size, keys, stored } = values as Record<string, string>;
    const common = { name, taken, size: Number(size) };
    return stored ? common : { ...common, host, kubernetes, keys: Number(keys) };
}

/** Describes snapshots in a table, for a person who chooses one. */
export function snapshotsInWords({ snapshots, silent, failedAt, unlisted }: ListedSnapshots): string {
    const rows = snapshots.map(({ host, name, taken, size, keys, kubernetes }) => [
        name,
        host ?? "(S3)",
        taken,
        `${Math.ceil(size / 1_048_576)} MiB`,
        String(keys ?? ""),
        kubernetes ?? "",
    ]);
    const titles = ["snapshot", "host", "taken", "size", "objects", "Kubernetes"];
    return [
        table(titles, rows),
        ...[...failedAt].map(([host, at]) => `${host} ${failedAtInWords(at)}: ${silent.get(host)}`),
        ...[...unlisted].map(([host, reason]) => `${host}: ${reason}`),
    ].join("\n");
}
