import { cpSync, existsSync, mkdirSync, renameSync, rmSync } from "node:fs";
import { basename, join } from "node:path";
import { fullyOptimized } from "../goFlags";
import type { Workshop } from "../piece";
import type { GoPart } from "./goParts";

/** Builds a part and returns the folder with its programs. What an interrupted run had built is not built again. */
export async function buildPart(part: GoPart, workshop: Workshop, env: Record<string, string> = {}): Promise<string> {
    const finished = join(workshop.scratch, "programs", basename(part.module));
    if (existsSync(finished)) {
        return finished;
    }
    const unfinished = `${finished}.unfinished`;
    rmSync(unfinished, { recursive: true, force: true });
    mkdirSync(unfinished, { recursive: true });
    const cwd = moduleFolder(part, workshop);
    await workshop.compile({
        title: basename(part.module),
        cpuSeconds: part.cpuSeconds,
        cwd,
        env: part.cgo ? { ...env, CGO_ENABLED: "1" } : env,
        command: ["build", ...buildFlags(part), "-o", `${unfinished}/`],
        packages: part.packages,
        tags: part.tags ?? [],
        prepare: async () => part.writeMain?.(cwd, workshop),
    });
    for (const [from, to] of Object.entries(part.renamed ?? {})) {
        renameSync(join(unfinished, from), join(unfinished, to));
    }
    renameSync(unfinished, finished);
    return finished;
}

/** Nothing of the machine goes into a program (-trimpath); symbol tables would double its size (-s -w); -v is for the log. */
export function buildFlags({ variables = {}, cgo = false }: Pick<GoPart, "variables" | "cgo">): string[] {
    const linker = ["-s", "-w", ...Object.entries(variables).map(([name, value]) => `-X ${name}=${value}`)];
    if (cgo) {
        linker.push("-extldflags=-static");
    }
    return ["-v", "-trimpath", fullyOptimized, "-ldflags", linker.join(" ")];
}

/** The folder as it is committed; a copy in the scratch folder where the main package is yet to be written. */
function moduleFolder(part: GoPart, workshop: Workshop): string {
    const committed = join(__dirname, part.module);
    if (!part.writeMain) {
        return committed;
    }
    const copy = join(workshop.scratch, part.module);
    cpSync(committed, copy, { recursive: true });
    return copy;
}
