import type * as pulumi from "@pulumi/pulumi";
import { resolved } from "../pulumi/resolved";
import type { Connection, ConnectionArgs } from "./connection";
import { HostRunner, NotReached } from "./hostRunner";
import { loginSeconds } from "./loginFailure";
import { CommandFailed } from "./sshClient";
import { asRoot, type Elevation, stdinFor } from "./sudo";

export interface Login {
    connection: pulumi.Input<ConnectionArgs>;
    elevation: pulumi.Input<Elevation>;
}

/** A command that runs as root on a host. */
export interface HostCommand extends Partial<Login> {
    command: string;
    stdin: pulumi.Input<string>;
    /** The login of the configuration, if it is newer than the other. It is tried first, but may not be on the host yet. */
    configured?: Login;
}

/** The stdout of a command and when it ended, in milliseconds since 1970; or why it failed. */
export type TimedOutcome = { stdout: string; ended: number } | { failed: string };

export interface RunOptions {
    /** Default: one that lets commands take as long as they need. */
    runner?: HostRunner;
    /** Receives the messages of the commands and of each attempt. Default: none, and each host is tried once. */
    say?: (words: string) => void;
}

/** Most hosts that have a connection at the same time. */
export const hostsAtOnce = 50;

/** Runs commands outside the engine, and returns their outcomes in the same order. */
export async function runOnHosts(commands: HostCommand[], options: RunOptions): Promise<TimedOutcome[]> {
    const { runner = new HostRunner({ connect: 5, login: loginSeconds }), say } = options;
    const outcomes: TimedOutcome[] = [];
    const waiting = commands.entries();
    const work = async (): Promise<void> => {
        for (const [index, command] of waiting) {
            outcomes[index] = await runOnHost(command, runner, say);
        }
    };
    await Promise.all(Array.from({ length: hostsAtOnce }, work));
    await runner.close();
    return outcomes;
}

export async function runOnHost(
    { command, stdin, configured, ...saved }: HostCommand,
    runner: HostRunner,
    say?: RunOptions["say"],
): Promise<TimedOutcome> {
    // Four attempts in all: many hosts block an address after five.
    const dialErrorLimit = !say ? 0 : configured ? 1 : 3;
    const runWith = async (login: Partial<Login>): Promise<string> => {
        if (!login.connection) {
            throw new Error("the state has no login for it, because 'pulumi up' has not prepared it yet");
        }
        const to = { ...((await resolved(login.connection)) as Connection), dialErrorLimit };
        const elevation = (await resolved(login.elevation)) as Elevation;
        const input = await resolved(stdinFor(stdin, elevation));
        return runner.run(to, asRoot(command, elevation), input, { hear: say, retries: say });
    };
    try {
        const stdout = await runWith(configured ?? saved).catch((error) => {
            if (!configured || !hasNotBegun(error)) {
                throw error;
            }
            say?.(`${error.message}. Tries the login of the last 'pulumi up'.`);
            return runWith(saved);
        });
        return { stdout, ended: Date.now() };
    } catch (error) {
        return { failed: (error as Error).message };
    }
}

/** Only sudo's refusals count. After its warnings, it runs the command. */
function hasNotBegun(error: Error): boolean {
    const refusal = /^sudo: (a password is required|\d+ incorrect password attempts?)$|may not run sudo on /;
    return error instanceof NotReached || (error instanceof CommandFailed && refusal.test(error.message));
}
