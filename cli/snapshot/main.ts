import { runStep } from "../hostSteps";
import { listAllSnapshots, snapshotsInWords } from "../snapshots";
import type { ClusterInState } from "../stack/clusterInState";
import type { Stack } from "../stack/stack";
import { testedRestoreInWords, testRestore } from "./testRestore";

type Options = Partial<Record<"list" | "test" | "key" | "json", boolean>>;

export async function run(stack: Stack, { list, test, key, json }: Options): Promise<number> {
    const say = console.error;
    const clusters = await stack.clusters(say);
    if (key) {
        const keys = clusters.flatMap(({ snapshotKey }) => snapshotKey ?? []);
        if (keys.length === 0) {
            throw new Error("This stack has no key, because it stores no snapshots in S3.");
        }
        console.log(keys.join("\n"));
        return 0;
    }
    const failures: string[] = [];
    const reports: object[] = [];
    for (const cluster of clusters) {
        if (clusters.length > 1) {
            say(`Cluster ${cluster.name}:`);
        }
        const report = (words: string, data: object): void => {
            reports.push({ cluster: cluster.name, ...data });
            if (!json) {
                console.log(words);
            }
        };
        if (test) {
            const tested = await testRestore(cluster, say);
            report(testedRestoreInWords(tested, new Date()), tested);
            failures.push(...(tested.overdue ? [`the newest snapshot of ${cluster.name} is too old`] : []));
            continue;
        }
        if (!list) {
            failures.push(...(await takeSnapshots(cluster, say)));
        }
        const listed = await listAllSnapshots(cluster, say);
        report(snapshotsInWords(listed), listed);
        failures.push(...[...listed.unlisted.keys()].map((host) => `${host} cannot list the bucket`));
        if (!cluster.bucket && listed.silent.size > 0 && listed.silent.size === cluster.etcdHosts.length) {
            failures.push(`no host of ${cluster.name} has listed its snapshots, and none are stored in S3`);
        }
    }
    if (json) {
        console.log(
            JSON.stringify(reports, (_, value) => (value instanceof Map ? Object.fromEntries(value) : value), 2),
        );
    }
    for (const failure of failures) {
        say(failure);
    }
    return failures.length > 0 ? 1 : 0;
}

/** Returns a message for each host that has failed. */
async function takeSnapshots({ etcdHosts }: ClusterInState, say: (words: string) => void): Promise<string[]> {
    const outcomes = await runStep({ hosts: etcdHosts, step: "snapshot", say });
    return [...outcomes].flatMap(([host, outcome]) =>
        "failed" in outcome ? [`the snapshot on ${host} has failed: ${outcome.failed}`] : [],
    );
}
