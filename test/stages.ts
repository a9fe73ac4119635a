import { spawn } from "node:child_process";
import { join } from "node:path";
import { goCommand, goPiece } from "../toolchain/go";
import { ensurePieces } from "../toolchain/maker";
import { projectFolder } from "../toolchain/projectState";
import { isPastDeadline } from "./deadline";

/** Number of passed, failed and skipped tests. */
export interface Count {
    passed: number;
    failed: number;
    skipped: number;
    /** What the command has printed. */
    output?: string;
}

/** Part of the tests. It continues to its end after failures. */
export interface Stage {
    title: string;
    run(): Promise<Count>;
}

/** Command that counts as one test. */
export function check(title: string, command: string, args: string[]): Stage {
    return {
        title,
        run: async () => {
            const { status, output } = await run(command, args);
            return { passed: status === 0 ? 1 : 0, failed: status === 0 ? 0 : 1, skipped: 0, output };
        },
    };
}

interface MochaOptions {
    /** Receives the whole output at the end. */
    heard?(output: string): void;
    /** Added to this process's environment. */
    env?: NodeJS.ProcessEnv;
}

/** Runs mocha with these files and options. A file that fails to load counts as one failure. */
export function mocha(title: string, args: string[], { heard, env }: MochaOptions = {}): Stage {
    return {
        title,
        run: async () => {
            const mochaCommand = join(projectFolder, "node_modules", ".bin", "mocha");
            const { status, output } = await run(mochaCommand, ["--no-color", ...args], {
                env: { ...process.env, ...env },
            });
            heard?.(output);
            const last = (word: string) =>
                Number([...output.matchAll(new RegExp(`^ +(\\d+) ${word}`, "gm"))].pop()?.[1] ?? 0);
            const count = { passed: last("passing"), failed: last("failing"), skipped: last("pending"), output };
            // A stage that runs no test has failed, unless it had no time for one.
            return withStatus(count, count.passed + count.failed === 0 && !isPastDeadline() ? 1 : status);
        },
    };
}

/** Runs the tests of a Go module, including gofmt and go vet. */
export function goModule(title: string, folder: string): Stage {
    return {
        title,
        run: async () => {
            const go = await goCommand(async () => (await ensurePieces([goPiece], [goPiece]))[0].folder);
            const env = { ...process.env, ...go.env };
            const cwd = join(projectFolder, folder);
            const vet = await run(go.command, ["vet", "./..."], { cwd, env });
            const tests = await run(go.command, ["test", "-count=1", "-v", "./..."], { cwd, env });
            const ended = (word: string) => [...tests.output.matchAll(new RegExp(`^--- ${word}:`, "gm"))].length;
            const count = {
                passed: ended("PASS"),
                failed: ended("FAIL"),
                skipped: ended("SKIP"),
                output: tests.output + vet.output,
            };
            const tested = withStatus(count, tests.status);
            return vet.status === 0
                ? { ...tested, passed: tested.passed + 1 }
                : { ...tested, failed: tested.failed + 1 };
        },
    };
}

const reportedLines = 25;

/** The part of a failed stage's output that says why. */
export function failureReport(output: string): string {
    const [, failures] = output.split(/^ +\d+ failing\n+/m);
    const lines = failures
        ? failures.split(/^(?= {2}\d+\) )/m).flatMap((one) => one.split("\n", reportedLines))
        : output.trimEnd().split("\n").slice(-reportedLines);
    return lines.map((line) => line.slice(0, 300)).join("\n");
}

function withStatus(count: Count, status: number): Count {
    return status !== 0 && count.failed === 0 ? { ...count, failed: 1 } : count;
}

interface RunOptions {
    cwd?: string;
    env?: NodeJS.ProcessEnv;
}

/** Milliseconds for which processes of an ended command may still write. */
const patience = 10_000;

/** Runs a command. Shows its output immediately, and also returns it. A command that leaves a process running has failed. */
function run(command: string, args: string[], options: RunOptions = {}): Promise<{ status: number; output: string }> {
    return new Promise((resolve, reject) => {
        const child = spawn(command, args, { cwd: projectFolder, ...options, stdio: ["ignore", "pipe", "pipe"] });
        let output = "";
        for (const stream of [child.stdout, child.stderr]) {
            stream.setEncoding("utf8");
            stream.on("data", (words: string) => {
                output += words;
                process.stdout.write(words);
            });
        }
        child.on("error", reject);
        child.on("close", (status) => resolve({ status: status ?? 1, output }));
        child.on("exit", () => {
            const overdue = setTimeout(() => {
                console.log(`${command} has ended, but a process that it has started still runs`);
                child.stdout.destroy();
                child.stderr.destroy();
                resolve({ status: 1, output });
            }, patience);
            child.on("close", () => clearTimeout(overdue));
        });
    });
}
