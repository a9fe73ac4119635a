import { basename } from "node:path";
import type { Compilation, Workshop } from "./piece";

/** A program to build from Go modules. */
export interface GoProgram extends Pick<Compilation, "cpuSeconds" | "prepare"> {
    /** Folder with the go.mod and go.sum that pin everything. */
    module: string;
    /** Import path, or ./folder in the module. */
    package: string;
    /** Path of the program's file. */
    output: string;
    /** Go variables to set, by import path and name. */
    variables?: Record<string, string>;
}

/** Builds a static, stripped program with the project's Go. Reuses what earlier builds have compiled. */
export async function buildGoProgram(program: GoProgram, workshop: Workshop): Promise<void> {
    const set = Object.entries(program.variables ?? {}).map(([name, value]) => `-X ${name}=${value}`);
    await workshop.compile({
        title: basename(program.output),
        cpuSeconds: program.cpuSeconds,
        cwd: program.module,
        command: ["build", "-v", "-ldflags", ["-s -w", ...set].join(" "), "-o", program.output],
        packages: [program.package],
        prepare: program.prepare,
    });
}
