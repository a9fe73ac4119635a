import * as fs from "node:fs";
import { join } from "node:path";
import { newDescription } from "../../../cli/init/project";
import { cacheRoot } from "../../../toolchain/cache";
import { projectFolder } from "../../../toolchain/projectState";
import { productCode } from "../../productCode";
import { digestOf } from "../git";
import { FreshClone, installIn } from "./freshClone";

/** In place of a program's folder: a project as `init` writes it, with the packed and installed package. */
export const installed = "installed";

/** Fills the folder of a test's stack. Returns the folder of its Pulumi.yaml. */
export function makeProject(folder: string, program: string): string {
    if (program === installed) {
        usePackage(folder);
        fs.writeFileSync(join(folder, "package.json"), '{ "private": true }\n');
        fs.writeFileSync(join(folder, "index.js"), 'module.exports = require("kubeadm-ha/program");\n');
        fs.writeFileSync(join(folder, "Pulumi.yaml"), newDescription);
        return folder;
    }
    const parts = "components config examples hosts index.ts package package.json tsconfig.json Pulumi.yaml".split(" ");
    for (const part of program === "." ? parts : [...parts, program]) {
        fs.cpSync(join(projectFolder, part), join(folder, part), { recursive: true });
    }
    fs.symlinkSync(join(projectFolder, "node_modules"), join(folder, "node_modules"));
    return join(folder, program);
}

/** Names the installed package's plugin, as docs/ssh.md#runners says. */
export function addPlugin(folder: string): void {
    const lines = "plugins:\n  providers:\n    - name: kubeadm-ha\n      path: ./node_modules/kubeadm-ha/package\n";
    fs.appendFileSync(join(folder, "Pulumi.yaml"), lines);
}

/** Gives a project the package of the present code, or of a commit. All projects share one installation of each. */
export function usePackage(folder: string, commit?: string): void {
    // Not below the clone, whose node_modules would hide a missing dependency.
    const installations = join(cacheRoot(), "test-packages");
    const installation = join(
        installations,
        commit ?? digestOf(["package.json", "tsconfig.json", "examples", ...productCode]),
    );
    if (!fs.existsSync(installation)) {
        fs.mkdirSync(installations, { recursive: true });
        removeUnused(installations);
        install(installation, commit);
    }
    fs.utimesSync(installation, new Date(), new Date());
    fs.rmSync(join(folder, "node_modules"), { force: true });
    fs.symlinkSync(join(installation, "node_modules"), join(folder, "node_modules"));
    const description = join(folder, "Pulumi.yaml");
    if (fs.existsSync(description) && !fs.existsSync(join(folder, "node_modules/kubeadm-ha/package/compileCache.js"))) {
        // As `init` of that commit has written it.
        fs.writeFileSync(
            description,
            fs.readFileSync(description, "utf8").replace(/^runtime:\n( .*\n)+/m, "runtime: nodejs\n"),
        );
    }
}

function install(installation: string, commit?: string): void {
    const clone = new FreshClone(commit);
    const unfinished = fs.mkdtempSync(`${installation}-`);
    try {
        installIn(unfinished, clone.pack());
        fs.renameSync(unfinished, installation);
    } catch (error) {
        // A parallel test may have been faster.
        if (!fs.existsSync(installation)) {
            throw error;
        }
    } finally {
        clone.remove();
        fs.rmSync(unfinished, { recursive: true, force: true });
    }
}

function removeUnused(installations: string): void {
    for (const path of fs.readdirSync(installations).map((name) => join(installations, name))) {
        const found = fs.statSync(path, { throwIfNoEntry: false });
        if (found && Date.now() - found.mtimeMs > 6 * 3_600_000) {
            fs.rmSync(path, { recursive: true, force: true });
        }
    }
}
