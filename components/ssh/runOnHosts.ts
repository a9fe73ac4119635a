import type * as pulumi from "@pulumi/pulumi";
import { resolved } from "../pulumi/resolved";
import type { Connection, ConnectionArgs } from "./connection";
import { beginsExplanation, type Failure, mayBeLost } from "./failure";
import { HostRunner, NotReached } from "./hostRunner";
import { lastWords, withGreeting } from "./loginFailure";
import { hostsAtOnce, Limiter } from "./loginLimits";
import { CommandFailed } from "./sshClient";
import { asRoot, type Elevation, stdinFor } from "./sudo";
import { symptomOf } from "./symptom";
import { shortTimeouts } from "./timeouts";

export interface Login {
    connection: pulumi.Input<ConnectionArgs>;
    elevation: pulumi.Input<Elevation>;
}

/** A command that runs as root on a host. */
export interface HostCommand extends Partial<Login> {
    command: string;
    stdin: pulumi.Input<string>;
    /**
     * Matches the first line of the command's report, which has no secrets. A host can run something else in its place, and
     * end with 0: a forced command, or a startup file of the shell.
     */
    report?: RegExp;
    /** The login of the configuration, if it is newer than the other. It is tried first, but may not be on the host yet. */
    configured?: Login;
}

/** The stdout of a command and when it ended, in milliseconds since 1970; or why it failed. */
export type TimedOutcome = { stdout: string; ended: number } | Failure;

export interface RunOptions {
    /** Default: one that lets commands take as long as they need. */
    runner?: HostRunner;
    /** Receives the messages of the commands and of each attempt. Default: none, and each host is tried once. */
    say?: (words: string) => void;
}

/** Runs commands outside the engine, and returns their outcomes in the same order. */
export async function runOnHosts(commands: HostCommand[], options: RunOptions): Promise<TimedOutcome[]> {
    const { runner = new HostRunner(shortTimeouts), say } = options;
    const logins = new Limiter(hostsAtOnce);
    const outcomes = await Promise.all(commands.map((command) => logins.run(() => runOnHost(command, runner, say))));
    await runner.close();
    return outcomes;
}

async function runOnHost(
    { command, stdin, report, configured, ...saved }: HostCommand,
    runner: HostRunner,
    say?: RunOptions["say"],
): Promise<TimedOutcome> {
    // Four attempts in all: many hosts block an address after five.
    const dialErrorLimit = !say ? 0 : configured ? 1 : 3;
    const runWith = async (login: Partial<Login>): Promise<TimedOutcome> => {
        if (!login.connection) {
            return {
                failed: "the state has no login for it, because 'pulumi up' has not prepared it yet",
                failedAt: "login",
            };
        }
        const output: Output = { stdout: "", stderr: [] };
        const hear = (line: string): void => {
            output.stderr.push(line);
            say?.(line);
        };
        const read = (text: string): void => {
            output.stdout += text;
        };
        try {
            const to = { ...((await resolved(login.connection)) as Connection), dialErrorLimit };
            const elevation = (await resolved(login.elevation)) as Elevation;
            const input = await resolved(stdinFor(stdin, elevation));
            const stdout = await runner.run(to, asRoot(command, elevation), input, {
                hear,
                read,
                retries: say && ((words) => say(words)),
            });
            if (report && !report.test(stdout)) {
                const said = [stdout, ...output.stderr].join("\n");
                return { failed: withGreeting("the command has ended without a report", said), failedAt: "command" };
            }
            return { stdout, ended: Date.now() };
        } catch (error) {
            const sshSymptom = symptomOf(error as Error);
            return { ...failureOf(error as Error, output, report), ...(sshSymptom && { sshSymptom }) };
        }
    };
    const first = await runWith(configured ?? saved);
    if (!configured || !("failed" in first) || first.failedAt === "command") {
        return first;
    }
    say?.(`${first.failed}. Tries the login of the last 'pulumi up'.`);
    const second = await runWith(saved);
    return "failed" in second && mayBeLost(second.failedAt) && !mayBeLost(first.failedAt) ? first : second;
}

/** What a command has printed so far. */
interface Output {
    stdout: string;
    stderr: string[];
}

/** Only the refusals of sudo, and then those of sudo-rs. After a warning, both run the command. */
const refusalsOfSudo = [
    /^sudo: (a password is required|\d+ incorrect password attempts?)$|may not run sudo on /,
    /^sudo(-rs)?: (interactive authentication is required|Authentication required but not attempted)$/,
    /^sudo(-rs)?: (Maximum \d+ incorrect authentication attempts$|I'm sorry )/i,
];

function failureOf(error: Error, { stdout, stderr }: Output, report?: RegExp): Failure {
    const { message } = error;
    if (error instanceof NotReached) {
        return { failed: message, failedAt: error.failedAt };
    }
    const partial = stdout.slice(0, stdout.lastIndexOf("\n") + 1);
    const hasBegun = report?.test(partial);
    // The last line of a step is only its advice (explain_failure in hosts/lib/core/say.sh).
    const ofStep = stderr.find(beginsExplanation);
    // That of a program may only say that it gives up.
    const earlier = stderr.filter((line) => line.trim() !== message);
    // A shell that is no shell, such as nologin, uses stdout.
    const greeting = report && !hasBegun && !message.includes(lastWords(stdout)) ? [stdout] : [];
    const isRefusal = refusalsOfSudo.some((words) => words.test(message));
    return {
        failed: ofStep ? `${ofStep}; ${message}` : withGreeting(message, [...earlier, ...greeting].join("\n")),
        failedAt: error instanceof CommandFailed && isRefusal ? "login" : "command",
        ...(hasBegun && { partial }),
    };
}
