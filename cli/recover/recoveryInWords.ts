import type { Recovery } from "./judgement";
import type { Survey, Told } from "./survey";

/** Describes the state of the cluster, the steps of the recovery and the lost data, for the user who confirms it. */
export function recoveryInWords(survey: Survey, from: string, { begun, gone, wiped, unreachable }: Recovery): string {
    const names = gone.join(", ");
    const removal = [
        `Deletes the Nodes of ${names} (kubectl delete node).`,
        ...(wiped.length > 0
            ? [`${wiped.join(", ")}: removes everything that the cluster has left there (kubeadm reset).`]
            : []),
        `Records in Pulumi's state that ${names} ${gone.length > 1 ? "have" : "has"} not joined: the next pulumi up joins the listed masters.`,
    ];
    const steps = [
        ...(begun ? [] : [`${from}: saves a copy of etcd's data, then makes its member the only one, with that data.`]),
        ...(gone.length > 0 ? removal : []),
    ];
    const lost = begun
        ? [`The etcd member of ${from} is already the only one: this completes an earlier run.`]
        : [
              `Lost: the last writes before the failure, if ${names || "the other members"} had committed them and ${from} had not.`,
          ];
    const caution =
        unreachable.length > 0
            ? [
                  `${unreachable.join(", ")} must not come back with old data: wipe the disk first (docs/emergencies.md#a-lost-quorum).`,
              ]
            : [];
    return [
        `Recovery of cluster ${survey.cluster} from ${from} alone:`,
        "",
        ...table([...survey.masters].map(([name, told]) => [name, stateOf(told)])),
        "",
        ...steps.map((step, index) => `${index + 1}. ${step}`),
        "",
        ...lost,
        ...caution,
        "",
    ].join("\n");
}

/** Describes what to do after the recovery. */
export function nextSteps(from: string, { gone, wiped, unreachable }: Recovery): string {
    return [
        `The cluster runs again, with ${from} as its only master. Run 'pulumi up' to add masters. These can join:`,
        ...(wiped.length > 0 ? [`- ${wiped.join(", ")}, if the configuration still lists them`] : []),
        ...(unreachable.length > 0
            ? [`- ${unreachable.join(", ")}, if back with the old disk: only with 'reset: true' in the configuration`]
            : []),
        `- new hosts${gone.length > 0 ? `, with the old names (${gone.join(", ")}) or with new ones` : ""}`,
    ].join("\n");
}

function stateOf(told: Told): string {
    if (!("etcd" in told)) {
        return "unreachable" in told ? `cannot be reached: ${told.unreachable}` : told.failed;
    }
    switch (told.etcd) {
        case "healthy":
            return "etcd answers";
        case "no-quorum":
            return `etcd has no quorum; its last raft entry is ${told.index}`;
        case "silent":
            return "etcd does not answer";
        default:
            return "no etcd";
    }
}

function table(rows: [string, string][]): string[] {
    const width = Math.max(...rows.map(([name]) => name.length));
    return rows
        .sort(([one], [other]) => one.localeCompare(other, "en"))
        .map(([name, words]) => `  ${name.padEnd(width)}  ${words}`);
}
