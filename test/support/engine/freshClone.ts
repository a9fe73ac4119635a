import { execFileSync } from "node:child_process";
import { cpSync, existsSync, mkdirSync, mkdtempSync, readdirSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { projectFolder } from "../../../toolchain/projectState";

/** Runs a program and returns its stdout. If it fails, the error has its stderr. */
export function runIn(folder: string, program: string, ...args: string[]): string {
    return execFileSync(program, args, { cwd: folder, encoding: "utf8", stdio: "pipe" }).trim();
}

/** Makes a folder an npm project whose only dependency is this URL or archive. */
export function installIn(folder: string, source: string): void {
    writeFileSync(join(folder, "package.json"), JSON.stringify({ private: true, main: "index.js" }));
    runIn(folder, "npm", "install", "--prefer-offline", "--no-audit", "--no-fund", source);
}

/** A temporary Git repository with the project's current files, committed or not. Nothing is built in it. */
export class FreshClone {
    readonly folder: string = mkdtempSync(join(tmpdir(), "kubeadm-ha-clone-"));
    readonly url: string = `git+file://${this.folder}`;

    /** @param commit gives the files of this commit instead */
    constructor(commit?: string) {
        if (commit) {
            runIn(projectFolder, "sh", "-c", 'git archive "$0" | tar -xC "$1"', commit, this.folder);
        } else {
            const files = runIn(projectFolder, "git", "ls-files", "--cached", "--others", "--exclude-standard");
            for (const file of files.split("\n").filter((file) => existsSync(join(projectFolder, file)))) {
                cpSync(join(projectFolder, file), join(this.folder, file), { verbatimSymlinks: true });
            }
        }
        const settings = ["user.name=Test", "user.email=test@example.com", "commit.gpgSign=false"];
        runIn(this.folder, "git", "init");
        runIn(this.folder, "git", "add", "--all");
        runIn(this.folder, "git", ...settings.flatMap((setting) => ["-c", setting]), "commit", "--message=Test");
        // One link for each package: through a link to the whole folder, `npm ci` would remove those of the project.
        mkdirSync(join(this.folder, "node_modules"));
        for (const name of readdirSync(join(projectFolder, "node_modules"))) {
            symlinkSync(join(projectFolder, "node_modules", name), join(this.folder, "node_modules", name));
        }
    }

    /** Runs `npm pack`, and returns the path of the archive. */
    pack(): string {
        return join(this.folder, runIn(this.folder, "npm", "pack", "--silent"));
    }

    remove(): void {
        rmSync(this.folder, { recursive: true, force: true });
    }
}
