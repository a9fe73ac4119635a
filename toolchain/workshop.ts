import { spawn } from "node:child_process";
import { appendFileSync, closeSync, mkdirSync, openSync, statSync } from "node:fs";
import { type CompilerSetup, createCompiler } from "./compiler";
import { download } from "./download";
import { fetchedModules } from "./fetchedModules";
import type { GoCommand } from "./go";
import { linesSince } from "./logFile";
import type { RunOptions, Workshop } from "./piece";

const linesShown = 15;

/** Options of a workshop. */
export interface WorkshopSetup extends CompilerSetup {
    log: string;
    scratch: string;
    say(words: string): void;
    goCommand(): Promise<GoCommand>;
    piece(name: string): string;
    /** Ends the Go commands. Other commands run to their end, because they have to clean up. */
    signal?: AbortSignal;
}

/** Thrown if a command of a source fails. The message contains the command, its folder and its last output. */
export class CommandFailed extends Error {
    override name = "CommandFailed";
}

/** Creates the workshop that a source uses. */
export function createWorkshop(setup: WorkshopSetup): Workshop {
    const { log, scratch, say, goCommand, piece, signal } = setup;
    mkdirSync(scratch, { recursive: true });
    const run = (command: string, args: string[], options: RunOptions = {}) => runLogged(command, args, options, log);
    const goOptions = async (options: RunOptions) => {
        const { command, env } = await goCommand();
        signal?.throwIfAborted();
        return {
            command,
            options: { ...options, signal, env: { ...env, GOMODCACHE: fetchedModules(), ...options.env } },
        };
    };
    const tools: Omit<Workshop, "compile"> = {
        run: async (command, args, options) => {
            await run(command, args, options);
        },
        download: (url, to, expected, headers) => {
            appendFileSync(log, `fetch ${url}\n`);
            return download(url, to, expected, headers);
        },
        go: async (args, options) => {
            const go = await goOptions(options);
            await run(go.command, args, go.options);
        },
        goOutput: async (args, options) => {
            const go = await goOptions(options);
            return (await run(go.command, args, { ...go.options, captured: true } as RunOptions)).trim();
        },
        say,
        scratch,
        piece,
    };
    return { ...tools, compile: createCompiler(tools, setup) };
}

/** Runs a command and writes its output to the log, or returns its stdout. */
function runLogged(
    command: string,
    args: string[],
    options: RunOptions & { captured?: boolean; signal?: AbortSignal },
    log: string,
): Promise<string> {
    appendFileSync(log, `\n$ ${[command, ...args].join(" ")}${options.cwd ? `   (in ${options.cwd})` : ""}\n`);
    const begins = statSync(log).size;
    const output = openSync(log, "a");
    const child = spawn(command, args, {
        cwd: options.cwd,
        signal: options.signal,
        env: { ...process.env, ...options.env },
        stdio: ["ignore", options.captured ? "pipe" : output, output],
    });
    closeSync(output);
    let captured = "";
    child.stdout?.setEncoding("utf8").on("data", (data) => {
        captured += data;
    });
    return new Promise((resolve, reject) => {
        const failed = (reason: string) => {
            const words = linesSince(log, begins)
                .slice(-linesShown)
                .map((line) => `  | ${line}`);
            const where = options.cwd ? ` in ${options.cwd}` : "";
            reject(new CommandFailed([`"${[command, ...args].join(" ")}"${where} ${reason}`, ...words].join("\n")));
        };
        child.on("error", (error) => {
            if (error.name !== "AbortError") {
                failed(`could not be started: ${error.message}`);
            }
        });
        child.on("close", (status, signal) => {
            if (status === 0) {
                resolve(captured);
            } else {
                failed(signal ? `was ended by ${signal}` : `failed with exit code ${status}`);
            }
        });
    });
}
