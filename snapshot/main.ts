import type { ClusterInState } from "../recover/clusterInState";
import { runStep } from "../recover/hostSteps";
import { StackState } from "../recover/stackState";
import { commandLine } from "../toolchain/commandLine";
import { parseRequest, refuseTogether } from "../toolchain/parseRequest";
import { runMain } from "../toolchain/runMain";
import { listSnapshots, snapshotsInWords } from "./snapshots";
import { testedRestoreInWords, testRestore } from "./testRestore";

const usage = `${commandLine("snapshot", "[--list | --test | --key] [--stack NAME] [--cwd FOLDER]")}

Takes a snapshot of etcd on the host of each member, and lists all snapshots (docs/operations/snapshots.md).

  --list         only lists them
  --test         only restores the newest one in a temporary etcd, and compares it with the cluster
  --key          only prints the private key that decrypts the snapshots in S3. Keep it in a safe
  --stack NAME   default: the selected stack
  --cwd FOLDER   folder of the Pulumi program; default: this project`;

const flag = { type: "boolean" as const };

async function main(): Promise<number> {
    const { list, test, key, stack, cwd } = parseRequest(usage, { list: flag, test: flag, key: flag }).values;
    refuseTogether(usage, { list, test, key });
    const say = (words: string) => console.error(words);
    const state = await StackState.open({ stack, folder: cwd });
    const clusters = await state.clusters(say);
    if (clusters.length === 0) {
        throw new Error("This stack has no cluster. Name another one with --stack.");
    }
    if (key) {
        const keys = clusters.flatMap(({ snapshotKey }) => snapshotKey ?? []);
        if (keys.length === 0) {
            throw new Error("This stack has no key, because it stores no snapshots in S3.");
        }
        console.log(keys.join("\n"));
        return 0;
    }
    const failures: string[] = [];
    for (const cluster of clusters) {
        if (test) {
            const tested = await testRestore(cluster, say);
            console.log(testedRestoreInWords(tested, new Date()));
            failures.push(...(tested.overdue ? [`the newest snapshot of ${cluster.name} is too old`] : []));
            continue;
        }
        if (!list) {
            failures.push(...(await takeSnapshots(cluster, say)));
        }
        const listed = await listSnapshots(cluster.etcdHosts, say);
        console.log(snapshotsInWords(listed));
        failures.push(...[...listed.unlisted.keys()].map((host) => `${host} cannot list the bucket`));
    }
    failures.forEach(say);
    return failures.length > 0 ? 1 : 0;
}

/** Returns a message for each host that has failed. */
async function takeSnapshots({ etcdHosts }: ClusterInState, say: (words: string) => void): Promise<string[]> {
    const outcomes = await runStep({ hosts: etcdHosts, step: "snapshot", say });
    return [...outcomes].flatMap(([host, outcome]) =>
        "failed" in outcome ? [`the snapshot on ${host} has failed: ${outcome.failed}`] : [],
    );
}

runMain(main);
