import { spawn } from "node:child_process";
import { once } from "node:events";
import { appendFileSync, writeFileSync } from "node:fs";
import { createInterface } from "node:readline";
import { projectFolder } from "../toolchain/projectState";

/** Returns what to print for a line of output, or undefined for nothing. */
export type LineFilter = (line: string) => string | undefined;

/**
 * Runs a command in the project's folder, writes all its output to a new log, and returns its status. Prints all of
 * stderr, and what the filter makes of stdout.
 */
export async function runLogged(
    command: string,
    args: string[],
    log: string,
    filter: LineFilter,
): Promise<number | null> {
    writeFileSync(log, "");
    // If this process ended first, the broken pipe would kill the command while it cleans up. Ctrl-C reaches both.
    const keepReading = (): void => {};
    const passOn = (): boolean => child.kill("SIGTERM");
    process.on("SIGINT", keepReading).on("SIGTERM", passOn);
    const child = spawn(command, args, { cwd: projectFolder, stdio: ["inherit", "pipe", "pipe"] });
    createInterface(child.stdout).on("line", (line) => {
        appendFileSync(log, `${line}\n`);
        const shown = filter(line);
        if (shown !== undefined) {
            console.log(shown);
        }
    });
    createInterface(child.stderr).on("line", (line) => {
        appendFileSync(log, `${line}\n`);
        console.error(line);
    });
    try {
        const [status] = await once(child, "close");
        return status;
    } finally {
        process.off("SIGINT", keepReading).off("SIGTERM", passOn);
    }
}
