import { execFileSync } from "node:child_process";
import { projectFolder } from "../../toolchain/projectState";

/** Runs git in the project, and returns its output. */
export function git(...args: string[]): string {
    return execFileSync("git", args, { cwd: projectFolder, encoding: "utf8" }).trim();
}

/** Returns the files among these paths that differ from a commit. */
export function changedSince(commit: string, paths: string[]): string[] {
    return git("diff", "--name-only", commit, "--", ...paths)
        .split("\n")
        .filter(Boolean);
}
