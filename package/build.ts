import { execFileSync } from "node:child_process";
import { cpSync, rmSync, writeFileSync } from "node:fs";
import { join, relative } from "node:path";
import { Command } from "commander";
import manifest from "../package.json";
import { projectFolder } from "../toolchain/projectState";
import { runMain } from "../toolchain/runMain";
import { bundle, copy, data, licensesOf } from "./bundle";

const { name, version } = manifest;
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

/** The files of `npm pack`, with a manifest for a release. */
function makeNpmPackage(): string {
    const pack = (cwd: string): string =>
        execFileSync("npm", ["pack", "--silent", "--ignore-scripts=false", "--pack-destination", dist], {
            cwd,
            encoding: "utf8",
        }).trim();
    execFileSync("tar", ["-xzf", pack(projectFolder)], { cwd: dist });
    const folder = join(dist, "package");
    writeFileSync(join(folder, "package.json"), JSON.stringify(npmManifest(), null, 2));
    return pack(folder);
}

/** Pulumi's SDKs have a range of versions, so that the user's program and this package can share one copy. */
function npmManifest() {
    const { private: _, scripts, devDependencies, dependencies, ...shared } = manifest;
    const { tsx, typescript, ...needed } = dependencies;
    return {
        ...shared,
        dependencies: Object.fromEntries(
            Object.entries(needed).map(([name, exact]) => [name, name.startsWith("@pulumi/") ? `^${exact}` : exact]),
        ),
    };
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
