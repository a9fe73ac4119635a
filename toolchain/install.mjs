// Installs the npm packages of package-lock.json if they are missing, so that `npm run` works right after a clone.
// Writes only to stderr: stdout is for the command that runs next, which may print JSON.
// If Node.js is too old, also installs a newer one, which `npm run` uses instead of the machine's.
import { spawnSync } from "node:child_process";
import { createHash } from "node:crypto";
import { existsSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";

const toolchain = dirname(fileURLToPath(import.meta.url));
const project = dirname(toolchain);
const oldestNode = 26;

function install(folder) {
    const args = ["ci", "--ignore-scripts", "--no-audit", "--no-fund", "--loglevel=error", "--no-engine-strict"];
    const { status } = spawnSync("npm", args, { cwd: folder, stdio: ["ignore", 2, 2] });
    if (status !== 0) {
        console.error(
            "npm ci failed; see its messages above. Check that the npm registry can be reached, then run this again.",
        );
        process.exit(1);
    }
}

const link = join(project, "node_modules", ".bin", "node");
// If the link exists, this script runs on it. `npm ci` removes it.
const needsOwnNode = existsSync(link) || Number(process.versions.node.split(".")[0]) < oldestNode;

const marker = join(project, "node_modules", ".installed-lock");
const lock = createHash("sha256")
    .update(readFileSync(join(project, "package-lock.json")))
    .digest("hex");
if (!existsSync(marker) || readFileSync(marker, "utf8") !== lock) {
    console.error("Installing the npm packages of package-lock.json …");
    install(project);
    writeFileSync(marker, lock);
}

if (needsOwnNode && !existsSync(link)) {
    const folder = join(toolchain, "node");
    const program = join(folder, "node_modules", `node-${process.platform}-${process.arch}`, "bin", "node");
    if (!existsSync(program)) {
        console.error(`Installing Node.js ${oldestNode} for this project: this machine has ${process.versions.node} …`);
        install(folder);
    }
    if (!existsSync(program)) {
        console.error(
            `Node.js ${oldestNode} or newer is needed, but this is ${process.versions.node}. ` +
                "Install it from nodejs.org.",
        );
        process.exit(1);
    }
    rmSync(link, { force: true });
    symlinkSync(program, link);
}
