import type { Place } from "../hostFiles/places";
import type { FailedAt } from "../ssh/failure";
import { HostRunner } from "../ssh/hostRunner";
import { lookWith, withLibraries } from "../ssh/hostScripts";
import { type Login, runOnHosts } from "../ssh/runOnHosts";
import type { Symptom } from "../ssh/symptom";
import { reportTimeouts } from "../ssh/timeouts";
import { type HostAnswer, parseAnswer } from "./hostAnswer";

/** A script that looks at a host and changes nothing. */
export interface Question<Answer> {
    /** Path below hosts/. */
    script: string;
    /** The script and the files that it reads, below hosts/. */
    scripts: string[];
    /** Matches the first line of each answer. */
    report?: RegExp;
    parse(stdout: string): Answer;
}

interface Unanswered<Answer> {
    silent: string;
    failedAt: FailedAt;
    sshSymptom?: Symptom;
    /** What the script has reported before it failed. */
    partial?: Answer;
}

/** A host of the configuration, with its answer or the reason why there is none. */
export type Asked<Answer> = Omit<Place, "settings"> & ({ answer: Answer } | Unanswered<Answer>);
export type AskedHost = Asked<HostAnswer>;

/** hosts/status/cluster.sh, and the files that it reads. */
export const clusterScripts: string[] = ["cluster.sh", "nodes.template", "pods.template", "workloads.template"].map(
    (name) => `status/${name}`,
);

/** Asks for the state of a host. */
export const state: Question<HostAnswer> = {
    script: "status/status.sh",
    scripts: withLibraries([...clusterScripts, "status/claims.template", "status/status.sh", "status/taken-ports.sh"]),
    report: /^fact\tmembership\t/m,
    parse: parseAnswer,
};

/** Asks hosts over SSH. Those that do not answer are in the result, too. */
export async function askHosts<Answer>(
    { script, scripts, report, parse }: Question<Answer>,
    places: Place[],
    loginOf: (name: string) => Login | undefined,
    runner = new HostRunner(reportTimeouts),
): Promise<Asked<Answer>[]> {
    const commands = places.map(({ name, settings }) => ({
        ...loginOf(name),
        ...lookWith(script, scripts, settings),
        report,
    }));
    const outcomes = await runOnHosts(commands, { runner });
    return places.map(({ settings: _, ...place }, index) => {
        const outcome = outcomes[index];
        try {
            if ("stdout" in outcome) {
                return { ...place, answer: parse(outcome.stdout) };
            }
            const { failed, partial, ...how } = outcome;
            return { ...place, silent: failed, ...how, ...(partial && { partial: parse(partial) }) };
        } catch (error) {
            return { ...place, silent: (error as Error).message, failedAt: "command" };
        }
    });
}
