import { type DeliveredFile, stepInput } from "../components/hostFiles/delivery";
import type { Failure } from "../components/ssh/failure";
import { allScripts, hostScripts, unpackAndRun } from "../components/ssh/hostScripts";
import { runOnHosts } from "../components/ssh/runOnHosts";
import type { HostInState } from "./stack/clusterInState";

/** The stdout of a command; or why it failed: its last message, or the error of the connection. */
export type Outcome = { stdout: string } | Failure;

export interface StepRun {
    hosts: HostInState[];
    step: string;
    files?: DeliveredFile[];
    /** Matches what the step always prints. */
    report?: RegExp;
    /** Receives the output of the steps while they run. */
    say: (words: string) => void;
}

/** Runs one step on several hosts, over the same connections as `pulumi up`. */
export async function runStep({ hosts, step, files = [], report, say }: StepRun): Promise<Map<string, Outcome>> {
    const scripts = await hostScripts(allScripts());
    const command = unpackAndRun(step);
    const outcomes = await runOnHosts(
        hosts.map((host) => ({ ...host, command, report, stdin: `${scripts}\n${stepInput(host.clusterId, files)}` })),
        { say },
    );
    return new Map(hosts.map(({ name }, index) => [name, outcomes[index]]));
}

/** @throws Error if the step has failed on a host */
export function complete(outcomes: Map<string, Outcome>): void {
    for (const [name, outcome] of outcomes) {
        if ("failed" in outcome) {
            throw new Error(`The step did not succeed on ${name}: ${outcome.failed}`);
        }
    }
}

/** The steps share their checks, and so their advice, with those of `pulumi up`. */
export function forThisCommand(words: string): string {
    return words.replaceAll(/run 'pulumi up' again(; it continues from here)?/g, "run the same command again");
}
