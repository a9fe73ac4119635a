import { snapshotKeyFile } from "../../components/hostFiles/snapshotKeyFile";
import { commandLine } from "../../config/commandLine";
import { complete, runStep } from "../hostSteps";
import { listSnapshots } from "../snapshots";
import type { ClusterInState } from "../stack/clusterInState";
import { table } from "../table";

/** Result of the step `test-restore` (hosts/steps/test-restore.sh). */
export interface TestedRestore {
    /** Name of the snapshot. */
    name: string;
    /** Whether it came from S3. */
    stored: boolean;
    taken: Date;
    /** Whether there should be a newer one. */
    overdue: boolean;
    /** Duration of the restore. */
    seconds: number;
    /** Number of objects in the snapshot and in the cluster, by kind. */
    kinds: Map<string, { restored: number; present: number }>;
}

/**
 * Restores the newest snapshot in a temporary etcd on the host of the last member that has one.
 * @throws Error if it cannot be restored
 */
export async function testRestore(
    { etcdHosts, snapshotKey }: ClusterInState,
    say: (words: string) => void,
): Promise<TestedRestore> {
    const { snapshots } = await listSnapshots(etcdHosts, say);
    // A member that has just joined has none. Those in S3 have no host, and each member can fetch them.
    const regular = snapshots.filter(({ name, stale }) => /^\d/.test(name) && !stale);
    const having = etcdHosts.filter(({ name }) => regular.some(({ host = name }) => host === name));
    const hosts = (having.length > 0 ? having : etcdHosts).slice(-1);
    const files = snapshotKeyFile(snapshotKey);
    const outcomes = await runStep({ hosts, step: "test-restore", files, say });
    complete(outcomes);
    return parseTestedRestore((outcomes.get(hosts[0].name) as { stdout: string }).stdout);
}

export function parseTestedRestore(stdout: string): TestedRestore {
    const lines = stdout.trim().split("\n");
    const values = new Map(
        lines.filter((line) => line.includes("=")).map((line) => line.split("=", 2) as [string, string]),
    );
    const kinds = lines.filter((line) => !line.includes("=")).map((line) => line.split(" "));
    return {
        name: values.get("name") as string,
        stored: values.get("stored") === "yes",
        taken: new Date(values.get("taken") as string),
        overdue: values.get("overdue") === "yes",
        seconds: Number(values.get("seconds")),
        kinds: new Map(
            kinds.map(([kind, restored, present]) => [kind, { restored: Number(restored), present: Number(present) }]),
        ),
    };
}

/** Describes the result, with the kinds whose number of objects differs. */
export function testedRestoreInWords(
    { name, stored, taken, overdue, seconds, kinds }: TestedRestore,
    now: Date,
): string {
    const all = [...kinds];
    const total = all.reduce((sum, [, { restored }]) => sum + restored, 0);
    const changed = all.filter(([, { restored, present }]) => restored !== present);
    const minutes = Math.round((now.getTime() - taken.getTime()) / 60_000);
    return [
        `The snapshot ${name}${stored ? " in S3" : ""} can be restored: ${total} objects, ${minutes} minutes old, restored in ${seconds} s.`,
        ...(overdue ? [`There should be a newer one: '${commandLine("status")}' shows why there is none.`] : []),
        ...(changed.length > 0
            ? [
                  "",
                  table(
                      ["kind", "snapshot", "cluster"],
                      changed.map(([kind, { restored, present }]) => [kind, String(restored), String(present)]),
                  ),
              ]
            : []),
    ].join("\n");
}
