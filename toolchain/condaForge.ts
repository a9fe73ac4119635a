import { rmSync } from "node:fs";
import { join } from "node:path";
import { commandOnPath } from "./commandOnPath";
import { SourceRefused, type Workshop } from "./piece";

/** Installs a package of conda-forge into a scratch folder, and returns that. */
export async function fromCondaForge(spec: string, options: string[], workshop: Workshop): Promise<string> {
    const micromamba = commandOnPath("micromamba");
    if (!micromamba) {
        throw new SourceRefused(`${spec} comes from conda-forge, which needs micromamba on the PATH`);
    }
    const prefix = join(workshop.scratch, "conda-forge");
    rmSync(prefix, { recursive: true, force: true });
    const channel = ["--override-channels", "--channel", "conda-forge"];
    await workshop.run(micromamba, ["create", "--yes", "--prefix", prefix, ...channel, ...options, spec]);
    return prefix;
}
