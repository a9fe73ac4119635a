import { shellSettings } from "../../components/hostFiles/hostSettings";
import { lastLine } from "../../components/ssh/lastLine";
import { commandLine } from "../../config/commandLine";
import { forThisCommand, type Outcome, type StepRun } from "../hostSteps";
import type { ClusterInState, HostInState } from "../stack/clusterInState";

export interface DefragmentOptions {
    /** Seconds of etcd's history that the compaction keeps. */
    keepHistory: number;
    runStep(run: StepRun): Promise<Map<string, Outcome>>;
    say(words: string): void;
}

export interface Defragmented {
    /** In the order in which they were defragmented. Sizes are in bytes; a negative quota means none. */
    members: { name: string; before: number; after: number; quota: number }[];
    /** Hosts that did not answer while etcd was full. */
    skipped: { name: string; reason: string }[];
    /** Why etcd may still refuse writes. */
    uncleared?: string;
}

/** What hosts/steps/measure-etcd.sh prints. */
interface Member {
    host: HostInState;
    size: number;
    quota: number;
    /** Disk space. */
    free: number;
    leads: boolean;
    isFull: boolean;
}

/**
 * Takes a snapshot, compacts, defragments one member at a time with the leader last, and clears the alarm NOSPACE.
 * @throws Error at the first step before that which fails. A second run starts over, and repairs what the first has left
 */
export async function defragment(cluster: ClusterInState, options: DefragmentOptions): Promise<Defragmented> {
    const { etcdHosts, masters, hasExternalEtcd } = cluster;
    if (hasExternalEtcd && etcdHosts === masters) {
        throw new Error(
            "This cluster uses your own etcd, which kubeadm-ha does not manage. Defragment it with etcdctl: https://etcd.io/docs/latest/op-guide/maintenance/",
        );
    }
    const say = (words: string): void => options.say(forThisCommand(words));
    const on = async ({ host }: Member, step: string, settings: Record<string, string> = {}): Promise<string> => {
        const files = [{ path: "/run/kubeadm-ha/defragment.conf", mode: "0600", content: shellSettings(settings) }];
        const outcome = (await options.runStep({ hosts: [host], step, files, say })).get(host.name) as Outcome;
        if ("failed" in outcome) {
            throw new Error(`The step ${step} did not succeed on ${host.name}: ${forThisCommand(outcome.failed)}`);
        }
        return lastLine(outcome.stdout);
    };

    const measured = await options.runStep({ hosts: etcdHosts, step: "measure-etcd", say });
    const { members, skipped } = chooseMembers(etcdHosts, measured);
    const roomiest = members.reduce((best, one) => (one.free > best.free ? one : best));
    const revision = await on(roomiest, "compact-etcd", { HISTORY_SECONDS: String(options.keepHistory) });
    const done: Defragmented["members"] = [];
    for (const member of members) {
        const after = Number(await on(member, "defragment", { REVISION: revision }));
        done.push({ name: member.host.name, before: member.size, after, quota: member.quota });
    }
    return on(members[0], "clear-alarm").then(
        () => ({ members: done, skipped }),
        (error: Error) => ({ members: done, skipped, uncleared: error.message }),
    );
}

/** Puts the leader last, so that the leadership moves only once. A full etcd does not wait for a dead host. */
function chooseMembers(
    hosts: HostInState[],
    measured: Map<string, Outcome>,
): { members: Member[] } & Pick<Defragmented, "skipped"> {
    const members: Member[] = [];
    const failures = new Map<string, string>();
    for (const host of hosts) {
        const outcome = measured.get(host.name) as Outcome;
        if ("failed" in outcome) {
            failures.set(host.name, forThisCommand(outcome.failed));
        } else if (outcome.stdout.includes("size=")) {
            members.push(memberOf(host, lastLine(outcome.stdout)));
        }
    }
    if (failures.size > 0 && !members.some(({ isFull }) => isFull)) {
        throw new Error(
            [
                "Nothing was defragmented: a member can only pause while all others serve.",
                ...[...failures].map(([name, reason]) => `${name}: ${reason}`),
                `See '${commandLine("status")}'. Repair these hosts, or remove them with 'lost: true' and 'pulumi up'. Then run the same command again.`,
            ].join("\n"),
        );
    }
    if (members.length === 0) {
        throw new Error("No host of this cluster has an etcd member yet. Run 'pulumi up' first.");
    }
    members.sort((one, other) => Number(one.leads) - Number(other.leads));
    return { members, skipped: [...failures].map(([name, reason]) => ({ name, reason })) };
}

function memberOf(host: HostInState, line: string): Member {
    const { size, quota, free, leader, full } = Object.fromEntries(line.split(" ").map((pair) => pair.split("=")));
    const numbers = { size: Number(size), quota: Number(quota), free: Number(free) };
    return { host, ...numbers, leads: leader === "yes", isFull: full === "yes" };
}
