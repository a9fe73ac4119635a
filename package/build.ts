import { execFileSync } from "node:child_process";
import { cpSync, rmSync, writeFileSync } from "node:fs";
import { join, relative } from "node:path";
import { Command } from "commander";
import { name, version } from "../package.json";
import { projectFolder } from "../toolchain/projectState";
import { runMain } from "../toolchain/runMain";
import { bundle, copy, data, licensesOf } from "./bundle";

const launcher = `pulumi-resource-${name}`;
const dist = join(projectFolder, "dist");

/** Systems for which Pulumi looks for an archive. All have the same content, which needs Node.js. */
const systems = ["linux-amd64", "linux-arm64", "darwin-amd64", "darwin-arm64"];

async function main(): Promise<void> {
    new Command("npm run package --").description("Makes the npm package and the plugin's archives in dist.").parse();
    rmSync(dist, { recursive: true, force: true });
    const files = [makeNpmPackage(), ...(await makeArchives(join(dist, "plugin")))];
    console.log(files.map((file) => relative(projectFolder, join(dist, file))).join("\n"));
}

function makeNpmPackage(): string {
    const options = ["--silent", "--ignore-scripts=false", "--pack-destination", dist];
    return execFileSync("npm", ["pack", ...options], { cwd: projectFolder, encoding: "utf8" }).trim();
}

async function makeArchives(folder: string): Promise<string[]> {
    const packages = await bundle("package/plugin.ts", folder, "plugin.js", "bundle");
    await bundle("components/signCertificate.ts", folder, "components/signCertificate.js", "bundle");
    copy([...data, "LICENSE"], folder);
    cpSync(join(projectFolder, "package", launcher), join(folder, launcher));
    writeFileSync(join(folder, "THIRD-PARTY-LICENSES"), licensesOf(packages));
    const files = systems.map((system) => `${launcher}-v${version}-${system}.tar.gz`);
    for (const file of files) {
        execFileSync("tar", ["-czf", join(dist, file), "-C", folder, "."]);
    }
    return files;
}

runMain(main);
