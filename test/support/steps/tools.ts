import { spawnSync } from "node:child_process";
import { existsSync } from "node:fs";
import { basename, join, resolve } from "node:path";
import { stepUser } from "./fileTree";

/**
 * Programs that replace this machine's tools, by the tool's name.
 * @param names separated by commas, with or without a path: an awk, or `coreutils`, which has all tools of uutils
 */
export function chosenTools(names = process.env.STEP_TOOLS ?? ""): Map<string, string> {
    return new Map(
        names
            .split(",")
            .filter(Boolean)
            .flatMap((name) => {
                const program = name.includes("/") ? resolve(name) : systemProgram(name);
                return toolsOf(program).map((tool): [string, string] => [tool, program]);
            }),
    );
}

function toolsOf(program: string): string[] {
    if (program.endsWith("awk")) {
        return outputOf(program, 'BEGIN { print "awk" }');
    }
    if (basename(program) === "coreutils") {
        return outputOf(program, "--list");
    }
    throw new Error(`STEP_TOOLS names ${program}, which is neither an awk nor the program coreutils of uutils.`);
}

function outputOf(program: string, argument: string): string[] {
    const { status, stdout, stderr, error } = spawnSync(program, [argument], { ...stepUser, encoding: "utf8" });
    if (status !== 0) {
        throw new Error(
            `STEP_TOOLS names ${program}, which fails: ${error?.message ?? stderr.trim()}. Put it where all users can run it.`,
        );
    }
    return stdout.trim().split("\n");
}

/** Prefers the system's folders, because the steps' user may not be able to read others. */
export function systemProgram(name: string): string {
    const folders = ["/usr/bin", "/bin", ...(process.env.PATH ?? "").split(":")];
    const path = folders.map((folder) => join(folder, name)).find(existsSync);
    if (!path) {
        throw new Error(`The step tests need the program ${name}. Install it.`);
    }
    return path;
}
