import { type DeliveredFile, stepInput } from "../components/hostFiles/delivery";
import { resolved } from "../components/pulumi/resolved";
import { HostRunner, NotReached } from "../components/ssh/hostRunner";
import { allScripts, hostScripts, unpackAndRun } from "../components/ssh/hostScripts";
import { loginSeconds } from "../components/ssh/loginFailure";
import { CommandFailed, type Connection } from "../components/ssh/sshClient";
import { asRoot, stdinFor } from "../components/ssh/sudo";
import type { HostInState } from "./clusterInState";

/** The stdout of a command; or why it failed: its last message, or the error of the connection. */
export type Outcome = { stdout: string } | { failed: string };

/** @param ended when the command ended, in milliseconds since 1970 */
export type TimedOutcome = { stdout: string; ended: number } | { failed: string };

export interface StepRun {
    hosts: HostInState[];
    step: string;
    files?: DeliveredFile[];
    /** Receives the output of the steps while they run. */
    say: (words: string) => void;
}

/** Runs one step on several hosts at the same time, over the same connections as `pulumi up`. */
export async function runStep({ hosts, step, files = [], say }: StepRun): Promise<Map<string, Outcome>> {
    const scripts = await hostScripts(allScripts());
    const command = unpackAndRun(step);
    return runCommands(
        hosts.map((host) => ({ ...host, command, stdin: `${scripts}\n${stepInput(host.clusterId, files)}` })),
        say,
    );
}

/** A command that runs as root on a host. */
export interface HostCommand extends HostInState {
    command: string;
    stdin: string;
}

/**
 * Runs commands on several hosts at the same time. Tries each host four times: first with the login of the
 * configuration, then with that of the state, because a new key may not be on the host yet.
 * @returns by host name
 */
export async function runCommands(
    commands: HostCommand[],
    say: (words: string) => void,
): Promise<Map<string, TimedOutcome>> {
    const runner = new HostRunner({ connect: 5, login: loginSeconds });
    const run = async ({
        name,
        command,
        stdin,
        configured,
        ...saved
    }: HostCommand): Promise<[string, TimedOutcome]> => {
        const runWith = async ({ connection, elevation }: Pick<HostInState, "connection" | "elevation">) => {
            const to = { ...((await resolved(connection)) as Connection), dialErrorLimit: configured ? 1 : 3 };
            const input = await resolved(stdinFor(stdin, elevation));
            return runner.run(to, asRoot(command, elevation), input, { hear: say, retries: say });
        };
        try {
            const stdout = await runWith(configured ?? saved).catch((error) => {
                if (!configured || !hasNotBegun(error)) {
                    throw error;
                }
                say(`${error.message}. Tries the login of the last 'pulumi up'.`);
                return runWith(saved);
            });
            return [name, { stdout, ended: Date.now() }];
        } catch (error) {
            return [name, { failed: (error as Error).message }];
        }
    };
    const outcomes = new Map(await Promise.all(commands.map(run)));
    await runner.close();
    return outcomes;
}

/** Only sudo's refusals count. After its warnings, it runs the command. */
function hasNotBegun(error: Error): boolean {
    const refusal = /^sudo: (a password is required|\d+ incorrect password attempts?)$|may not run sudo on /;
    return error instanceof NotReached || (error instanceof CommandFailed && refusal.test(error.message));
}

/** @throws Error if the step has failed on a host */
export function complete(outcomes: Map<string, Outcome>): void {
    for (const [name, outcome] of outcomes) {
        if ("failed" in outcome) {
            throw new Error(`The step did not succeed on ${name}: ${outcome.failed}`);
        }
    }
}
