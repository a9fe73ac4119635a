import { execFileSync } from "node:child_process";
import { rmSync } from "node:fs";
import { join } from "node:path";
import { version } from "../../../package.json";
import { projectFolder } from "../../../toolchain/projectState";
import type { TestStack } from "./stack";

/** Makes the npm package and installs it beside a stack's program, which then has no other npm packages. */
export function installNpmPackage(stack: Pick<TestStack, "folder" | "programFolder">): void {
    execFileSync("npm", ["run", "--silent", "package"], { cwd: projectFolder });
    rmSync(join(stack.folder, "node_modules"));
    const archive = join(projectFolder, "dist", `kubeadm-ha-${version}.tgz`);
    const options = ["--ignore-scripts", "--no-audit", "--no-fund", "--loglevel=error"];
    execFileSync("npm", ["install", ...options, archive], { cwd: stack.programFolder });
}
