import { execFileSync } from "node:child_process";
import { rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { projectFolder } from "../toolchain/projectState";
import { runMain } from "../toolchain/runMain";
import { bundle, copy, data, licensesOf } from "./bundle";

/** Programs of the npm package that share its dependencies with the user's program. */
const programs: Record<string, string> = {
    "components/index.ts": "components/index.js",
    "components/signCertificate.ts": "components/signCertificate.js",
    "index.ts": "program/index.js",
    "package/plugin.ts": "package/plugin.js",
};

/**
 * Compiles the npm package's JavaScript and types into dist/npm.
 *
 * `npm pack` runs this as `prepack`. For an installation from Git, npm runs only `prepare`, as it does after each
 * `npm ci` in a clone. So `prepare` looks for _PACOTE_NO_PREPARE_, which npm sets only in its own temporary clone.
 */
async function main(): Promise<void> {
    const folder = join(projectFolder, "dist", "npm");
    rmSync(folder, { recursive: true, force: true });
    for (const [entry, output] of Object.entries(programs)) {
        await bundle(entry, folder, output, "external");
    }
    // Finding and reading the 600 files of its dependencies would double the time that a command needs to start.
    const packages = await bundle("cli/main.ts", folder, "cli/main.js", "bundle");
    writeFileSync(join(folder, "cli", "THIRD-PARTY-LICENSES"), licensesOf(packages));
    const types = ["--project", "package/types.tsconfig.json", "--noCheck"];
    execFileSync("tsc", types, { cwd: projectFolder, stdio: ["ignore", 2, 2] });
    copy([...data, "examples/ci", "package/pulumi-resource-kubeadm-ha", "toolchain/kubernetes/releases"], folder);
}

runMain(main);
