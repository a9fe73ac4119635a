import { mkdirSync, rmSync } from "node:fs";
import { availableParallelism, totalmem } from "node:os";
import { join } from "node:path";
import type { Compilation, Workshop } from "./piece";
import type { Progress } from "./progress";

/** How the compilations of one piece fit in with those of the others. */
export interface CompilerSetup {
    /** Fulfilled when the pieces before this one no longer need the cores. */
    turn?: Promise<unknown>;
    first?: FirstCompilation;
    progress?: Progress;
}

/** Until it begins, the cores wait for its modules. So no other piece fetches any before that. */
export class FirstCompilation {
    begin: () => void = () => {};
    readonly begun: Promise<void> = new Promise((resolve) => {
        this.begin = resolve;
    });
}

/**
 * Returns a workshop's `compile`. It fetches modules ahead, but runs one compilation at a time: two at once would both
 * compile the packages that they share. After a failure, the later compilations fail with the same error.
 */
export function createCompiler(
    { go, goOutput, scratch }: Pick<Workshop, "go" | "goOutput" | "scratch">,
    { turn, first, progress }: CompilerSetup,
): Workshop["compile"] {
    const fetchModules = async ({ prepare, tags, packages, cwd, env }: Compilation): Promise<void> => {
        await prepare?.();
        // `go mod download` would also fetch the modules that only tests and other systems need.
        await goOutput(["list", ...tagsFlag(tags), ...packages], { cwd, env });
    };
    const build = async ({ command, tags, packages, cwd, env }: Compilation): Promise<void> => {
        // Go's work folder grows to gigabytes, and /tmp is often in memory. An interrupted Go leaves it behind.
        const GOTMPDIR = join(scratch, "go-work");
        rmSync(GOTMPDIR, { recursive: true, force: true });
        mkdirSync(GOTMPDIR);
        const cores = availableParallelism();
        const memory = Math.min(totalmem(), process.constrainedMemory() || Infinity);
        await go([...command, `-p=${cores}`, ...tagsFlag(tags), ...packages], {
            cwd,
            env: { GOTMPDIR, ...compilerRuntime(cores, memory), ...env },
        });
    };
    let fetched: Promise<unknown> = Promise.race([turn, first?.begun]);
    let compiled: Promise<void> | undefined;
    return (compilation) => {
        const stage = progress?.plan(compilation.title, compilation.cpuSeconds);
        fetched = fetched.then(() => fetchModules(compilation));
        compiled = Promise.all([fetched, compiled ?? turn]).then(async () => {
            first?.begin();
            stage?.begin();
            await build(compilation);
            stage?.end();
        });
        return compiled;
    };
}

function tagsFlag(tags: string[] | undefined): string[] {
    return tags ? [`-tags=${tags.join(",")}`] : [];
}

/** Below this, the largest packages would do little else than collect garbage. */
const leastMiB = 2048;

/** Settings of Go's runtime for one compiler on each core. They spend spare memory to save CPU time. */
export function compilerRuntime(cores: number, memoryBytes: number): Record<string, string> {
    const shareMiB = Math.floor(memoryBytes / 2 ** 20 / 2 / cores);
    return {
        GOGC: shareMiB < leastMiB / 2 ? "100" : "400",
        GOMEMLIMIT: `${Math.max(leastMiB, shareMiB)}MiB`,
        // Few cores are kept busy by whole packages, and threads inside of a compiler only compete for them.
        GOMAXPROCS: `${Math.ceil(cores / 2)}`,
    };
}
