import { execFileSync, spawnSync } from "node:child_process";
import { createHash } from "node:crypto";
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { projectFolder } from "../../toolchain/projectState";

/** Runs git in the project, and returns its output. */
export function git(...args: string[]): string {
    return execFileSync("git", args, { cwd: projectFolder, encoding: "utf8" }).trim();
}

/** A shallow clone or a rebased branch may lack a commit. */
export function hasCommit(commit: string): boolean {
    return spawnSync("git", ["cat-file", "-e", commit], { cwd: projectFolder }).status === 0;
}

/** Returns the files among these paths that differ from a commit. */
export function changedSince(commit: string, paths: string[]): string[] {
    if (!hasCommit(commit)) {
        return [`(unknown commit ${commit})`];
    }
    return git("diff", "--name-only", commit, "--", ...paths)
        .split("\n")
        .filter(Boolean);
}

/** Changes with the files among these paths, committed or not. */
export function digestOf(paths: string[]): string {
    const hash = createHash("sha256");
    for (const file of git("ls-files", "-co", "--exclude-standard", "--", ...paths)
        .split("\n")
        .sort()) {
        const path = join(projectFolder, file);
        hash.update(existsSync(path) ? `${file}\0${readFileSync(path)}\0` : "");
    }
    return hash.digest("hex").slice(0, 12);
}
