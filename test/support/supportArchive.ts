import { strict as assert } from "node:assert";
import { execFileSync } from "node:child_process";
import { globSync, mkdtempSync, readFileSync, rmSync, statSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, relative } from "node:path";
import type { TestStack } from "./engine/stack";

export interface SupportArchive {
    /** By the path below the archive's top folder. */
    files: Record<string, string>;
    /** Of the archive. */
    mode: number;
    /** What the command has printed. */
    said: string;
}

/** Runs `support`, which must succeed, and unpacks its archive with tar. */
export function supportArchive(stack: TestStack, ...options: string[]): SupportArchive {
    const { status, stdout, stderr } = stack.command("support", ...options);
    assert.equal(status, 0, stdout + stderr);
    const archive = stdout.trim();
    const folder = mkdtempSync(join(tmpdir(), "support-"));
    try {
        execFileSync("tar", ["-xzf", archive, "-C", folder, "--strip-components=1"]);
        const paths = globSync(`${folder}/**`).filter((path) => statSync(path).isFile());
        const files = Object.fromEntries(paths.map((path) => [relative(folder, path), readFileSync(path, "utf8")]));
        return { files, mode: statSync(archive).mode & 0o777, said: stdout + stderr };
    } finally {
        rmSync(folder, { recursive: true });
        rmSync(archive, { force: true });
    }
}
