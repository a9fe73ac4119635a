import { shellSettings } from "../../components/hostFiles/hostSettings";
import { snapshotKeyFile } from "../../components/hostFiles/snapshotKeyFile";
import { complete, runStep } from "../hostSteps";
import { listSnapshots } from "../snapshots";
import { type ClusterInState, findHost, type HostInState } from "../stack/clusterInState";
import { onlyCluster } from "../stack/stack";
import type { CommandOptions } from "./recover";
import { controlPlaneOf, planRestore, type RestorePlan, restoreInWords } from "./restorePlan";
import { withoutNodes } from "./withoutNodes";

export interface RestoreOptions extends CommandOptions {
    /** Name of the snapshot. */
    snapshot: string;
    /** The host of etcd that restores it. Default: the first one that has it. */
    from?: string;
}

/**
 * Restores a snapshot of etcd on one member, and removes the other members and masters from Pulumi's state, because they
 * join again. It can run again at any time, and continues where it stopped.
 * @returns the exit status
 * @throws Error with the reason if a restore is refused
 */
export async function restore({ snapshot, from, agreed, say, stack }: RestoreOptions): Promise<number> {
    const clusters = await stack.clusters(say);
    const { cluster, host } = from ? findHost(clusters, from, "etcdHosts") : { cluster: onlyCluster(clusters) };
    const hosts = controlPlaneOf(cluster);
    say(`Looks for the snapshot ${snapshot} on ${hosts.map(({ name }) => name).join(", ")} …`);
    const plan = planRestore(cluster, await listSnapshots(hosts, say), snapshot, host?.name);
    say(`\n${restoreInWords(plan)}`);
    if (!(await agreed())) {
        say("Nothing was changed.");
        return 1;
    }
    const newer = await replaceData(cluster, plan, say);
    const workers = cluster.workers.filter(({ name }) => newer.includes(name));
    const joining = [...plan.others, ...workers].map(({ name }) => name);
    for (const [name, outcome] of await runStep({ hosts: workers, step: "reset --confirmed", say })) {
        if ("failed" in outcome) {
            say(`${name} was not reset, so it cannot join again until you set 'reset: true' on it: ${outcome.failed}`);
        }
    }
    stack.changeState((exported) => withoutNodes(exported, cluster.name, joining));
    const involved = [...new Set([plan.member, plan.master])];
    complete(await runStep({ hosts: involved, step: "end-restore", say }));
    say(
        `The cluster runs with the snapshot ${snapshot}. Run 'pulumi up --refresh': it ${joining.length > 0 ? `joins ${joining.join(", ")} again, and ` : ""}updates the add-ons.`,
    );
    return 0;
}

/** Returns the names of the nodes that have joined after the snapshot. */
async function replaceData(
    { masters, snapshotKey }: ClusterInState,
    { snapshot, member, master, others, unreachable }: RestorePlan,
    say: (words: string) => void,
): Promise<string[]> {
    const gone = others.filter((host) => masters.includes(host)).map((host) => host.name);
    const run = async (host: HostInState, step: string, more: Record<string, string> = {}) => {
        const settings = shellSettings({ SNAPSHOT: snapshot.name, GONE: gone.join(" "), ...more });
        const files = [{ path: "/run/kubeadm-ha/restore.conf", mode: "0600", content: settings }];
        const key = step === "stage-restore" ? snapshotKeyFile(snapshotKey) : [];
        const outcomes = await runStep({ hosts: [host], step, files: [...files, ...key], say });
        complete(outcomes);
        return outcomes.get(host.name) as { stdout: string };
    };
    const staged = await run(member, "stage-restore");
    const settings = { UNFINISHED: valueIn(staged, "unfinished"), KEYS: valueIn(staged, "keys") };
    await run(master, "keep-settings", { ...settings, SEALED_KEYS: valueIn(staged, "sealedKeys") });
    const reset = others.filter((host) => !unreachable.includes(host.name));
    complete(await runStep({ hosts: reset, step: "reset --confirmed", say }));
    if (master !== member) {
        await run(master, "stop-control-plane");
    }
    await run(member, "restore");
    return valueIn(await run(master, "follow-restore"), "newer").split(" ");
}

/** Value of a line "KEY=VALUE" in the output of a step. */
function valueIn({ stdout }: { stdout: string }, key: string): string {
    return new RegExp(`^${key}=(.*)$`, "m").exec(stdout)?.[1] ?? "";
}
