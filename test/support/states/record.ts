import { cpSync, existsSync, mkdirSync, rmSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { cacheRoot } from "../../../toolchain/cache";
import { pieceFolder } from "../../../toolchain/locate";
import { projectFolder } from "../../../toolchain/projectState";
import { runIn } from "../engine/freshClone";
import { usePackage } from "../engine/projects";
import { recordSimpleState } from "../engine/release";
import { type Format, type FormatName, formats, isAtLeast } from "./formats";
import { projectFiles } from "./projectFiles";
import { nameOf, RichStack, type RichState } from "./richStack";
import { runsOf, shapes, type Variant } from "./shapes";
import { stateFile, writeStateFile } from "./stateFile";

/** Lets a format's commit write each state that test/fixtures/states lacks. */
export async function recordStates(format: FormatName): Promise<void> {
    const { commit, runners }: Format = formats[format];
    const recordings = new Map<string, () => Promise<void>>([[format, () => recordSimpleState(format, commit)]]);
    for (const variant of runners.flatMap((runner) => shapes.map((shape) => ({ format, shape, runner })))) {
        recordings.set(nameOf(variant), () => recordRichState(variant));
    }
    for (const [name, record] of recordings) {
        const isKept = existsSync(stateFile(name));
        console.log(`${name}: ${isKept ? "stays as it is" : "recording"}`);
        if (!isKept) {
            await record();
        }
    }
}

async function recordRichState(variant: Variant): Promise<void> {
    const cluster = new RichStack();
    try {
        const files = projectFiles(variant.shape);
        await cluster.start(variant, { files, objects: variant.shape === "own-cas" ? {} : undefined });
        // No kubelet registers it.
        cluster.apiServer?.kubectl("create --filename -", '{"apiVersion":"v1","kind":"Node","metadata":{"name":"w1"}}');
        const { commit } = formats[variant.format];
        (isAtLeast(variant.format, "0.3.0") ? usePackage : useClone)(cluster.stack.folder, commit);
        if (!isAtLeast(variant.format, "05c9130")) {
            // These commits ask for 4.21.2, which the toolchain lacks. The engine takes any version from the PATH.
            cluster.stack.paths.push(pieceFolder("pulumi-resource-random"));
        }
        const runs = runsOf(variant, cluster.hosts.hostKey);
        for (const settings of runs) {
            cluster.configure(settings);
            cluster.stack.upOrThrow();
        }
        writeStateFile<RichState>(nameOf(variant), {
            sshKeys: cluster.hosts.keys(),
            files,
            objects: await cluster.apiServer?.stored(),
            settings: runs[runs.length - 1],
            state: cluster.state(),
        });
    } finally {
        await cluster.remove();
    }
}

/** Makes a project the clone of a commit that has no package yet, with the dependencies of its lock file. */
function useClone(folder: string, commit: string): void {
    const clone = join(cacheRoot(), "test-packages", `clone-${commit}`);
    if (!existsSync(join(clone, "node_modules/.package-lock.json"))) {
        mkdirSync(clone, { recursive: true });
        runIn(projectFolder, "sh", "-c", 'git archive "$0" | tar -xC "$1"', commit, clone);
        runIn(clone, "npm", "ci", "--prefer-offline", "--no-audit", "--no-fund");
    }
    rmSync(join(folder, "index.js"));
    rmSync(join(folder, "node_modules"));
    cpSync(clone, folder, { recursive: true, filter: (path) => path !== join(clone, "node_modules") });
    symlinkSync(join(clone, "node_modules"), join(folder, "node_modules"));
}
