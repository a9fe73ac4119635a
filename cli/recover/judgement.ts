import { logOf } from "../../components/hostReport/advice";
import type { Failure } from "../../components/ssh/failure";
import { commandLine } from "../../config/commandLine";
import { notLostInWords } from "./notLost";
import type { Member, Survey } from "./survey";

/** The decision whether a cluster can continue from one master alone. */
export type Judgement = { refusal: string } | Recovery;

export interface Recovery {
    /**
     * Whether an interrupted run has already made this master the only etcd member. Then only the remaining steps run.
     */
    begun: boolean;
    /** The masters that are removed from the cluster. */
    gone: string[];
    /** Removed masters that are reachable: they are reset. */
    wiped: string[];
    /** Removed masters that are not reachable: their disks keep the old data. */
    unreachable: string[];
}

/**
 * Decides whether the cluster can continue from this master alone. Refuses if etcd may have a quorum, and if another
 * reachable master has newer data, or may have it.
 */
export function judge(survey: Survey, from: string): Judgement {
    const members = membersOf(survey);
    const troubled = [...survey.masters].filter((one): one is [string, Failure] => "failed" in one[1]);
    if (troubled.length > 0) {
        return { refusal: notLostInWords(troubled).join("\n") };
    }
    const gone = [...survey.masters.keys()].filter((name) => name !== from).sort();
    const others = gone.filter((name) => members.has(name));
    const unreachable = gone.filter((name) => !members.has(name));
    const wiped = others.filter((name) => members.get(name)?.etcd !== "none");
    const own = members.get(from);
    const otherQuorum = others.some((name) => members.get(name)?.etcd === "healthy");
    if (own?.etcd === "healthy" && own.members === 1 && gone.length > 0 && !otherQuorum) {
        return { begun: true, gone, wiped, unreachable };
    }
    const refusal =
        obstacle(own, from, survey) ??
        quorum(members, survey.ready) ??
        solitude(from, own as Member, survey) ??
        weakness(from, own as Member) ??
        advance(from, own as Member, members, others);
    return refusal ? { refusal: refusal.join("\n") } : { begun: false, gone, wiped, unreachable };
}

/** The reason, and what to do instead. */
type Refusal = [string, string] | undefined;

function obstacle(own: Member | undefined, from: string, { cluster, masters }: Survey): Refusal {
    if (!own) {
        const { unreachable } = masters.get(from) as { unreachable: string };
        return [
            `${from} cannot be reached: ${unreachable}.`,
            "The master that you recover from must be on, with its disk.",
        ];
    }
    if (own.etcd === "external") {
        return [
            `The etcd of ${cluster} does not run on its masters, so this command cannot recover it.`,
            "See docs/emergencies.md#a-lost-quorum",
        ];
    }
    return undefined;
}

function quorum(members: Map<string, Member>, ready: string[]): Refusal {
    const healthy = [...members].filter(([, { etcd }]) => etcd === "healthy").map(([name]) => name);
    const signs = [
        ...(healthy.length > 0 ? [`answering members: ${healthy.join(", ")}`] : []),
        ...(ready.length > 0 ? [`ready API servers: ${ready.join(", ")}`] : []),
    ];
    return signs.length === 0
        ? undefined
        : [
              `etcd has a quorum (${signs.join("; ")}): there is nothing to recover.`,
              "If masters will not come back, set 'lost: true' on them in the configuration, then run 'pulumi up'.",
          ];
}

/** If a member that answers has no quorum, there are others: for example, of masters whose join has failed. */
function solitude(from: string, { etcd }: Member, { cluster, masters }: Survey): Refusal {
    return masters.size > 1 || etcd === "no-quorum"
        ? undefined
        : [
              `${from} is the only master of ${cluster}, so its etcd needs no other member.`,
              `Run '${commandLine("repair")}', which starts its services; ${logOf("etcd")}.`,
          ];
}

function weakness(from: string, { etcd }: Member): Refusal {
    return etcd === "no-quorum"
        ? undefined
        : [
              `${from} has no etcd member that answers.`,
              `Run '${commandLine("repair", from)}', which starts its services, or recover from a different master.`,
          ];
}

function advance(from: string, own: Member, members: Map<string, Member>, others: string[]): Refusal {
    const silent = others.filter((name) => members.get(name)?.etcd === "silent");
    if (silent.length > 0) {
        const names = silent.join(", ");
        return [
            `The etcd of ${names} does not answer, so its data cannot be compared with that of ${from}.`,
            `Start it with '${commandLine("repair")}', or switch the host off if you do not need its data.`,
        ];
    }
    const indexOf = (name: string) => members.get(name)?.index ?? 0;
    const [best] = [...others].sort((one, other) => indexOf(other) - indexOf(one));
    return best !== undefined && indexOf(best) > own.index
        ? [
              `${best} has newer data than ${from}: last raft entry ${indexOf(best)}, not ${own.index}.`,
              `Recover from it: ${commandLine("recover", `--from ${best}`)}`,
          ]
        : undefined;
}

function membersOf({ masters }: Survey): Map<string, Member> {
    return new Map([...masters].flatMap(([name, told]): [string, Member][] => ("etcd" in told ? [[name, told]] : [])));
}
