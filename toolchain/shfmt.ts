import { spawnSync } from "node:child_process";
import { chmodSync, copyFileSync, mkdirSync } from "node:fs";
import { join } from "node:path";
import { commandOfTheMachine } from "./commandOnPath";
import { goArchitecture } from "./go";
import { buildGoProgram } from "./goBuild";
import { NotInstalled, type Piece, SourceRefused } from "./piece";

const version = "3.14.1";

/** Its project publishes no list. Source: the digests of the release's files at GitHub, and whoever has pinned them in public. */
const sha256: Record<string, string> = {
    darwin_amd64: "d33eee0da0f92835b3562e9767a05cee7e4eaeef47daa03bfd09da17b4b590a6",
    darwin_arm64: "b7c872db63553ccffc7253aba3ed7d4885a27d83f1ba567b1138c6315a5847e5",
    linux_amd64: "76e77641faa025814b77f153b29796b8e6fa2fca03e0c76a691608b86c7ea7bf",
    linux_arm64: "5f2db09dae91fca848f7adbdd014632e921a383863a2ad7e0450ad3aba0c6489",
};

/** The formatter of shell scripts. A piece because its version decides how scripts look; Debian's differs from release to release. */
export const shfmt: Piece = {
    name: "shfmt",
    version,
    recipe: ["shfmt.ts", "shfmt"],
    buildTools: ["go"],
    sources: [
        { title: "on this machine", make: copyFromPath },
        {
            title: "official download",
            async make(into, workshop) {
                const platform = `${process.platform}_${goArchitecture()}`;
                const file = `shfmt_v${version}_${platform}`;
                const url = `https://github.com/mvdan/sh/releases/download/v${version}/${file}`;
                const program = join(workshop.scratch, file);
                await workshop.download(url, program, { sha256: sha256[platform] });
                placeProgram(program, into);
            },
        },
        {
            title: "build from Go modules",
            make: (into, workshop) =>
                buildGoProgram(
                    {
                        module: join(__dirname, "shfmt"),
                        package: "mvdan.cc/sh/v3/cmd/shfmt",
                        output: join(into, "bin", "shfmt"),
                        variables: { "main.version": `v${version}` },
                        cpuSeconds: 20,
                    },
                    workshop,
                ),
        },
    ],
};

async function copyFromPath(into: string): Promise<void> {
    const found = commandOfTheMachine("shfmt");
    if (!found) {
        throw new NotInstalled("there is no shfmt on PATH");
    }
    const { stdout } = spawnSync(found, ["--version"], { encoding: "utf8" });
    if ((stdout ?? "").trim().replace(/^v/, "") !== version) {
        throw new SourceRefused(`${found} is ${(stdout ?? "").trim() || "broken"}, and ${version} is needed`);
    }
    placeProgram(found, into);
}

function placeProgram(file: string, into: string): void {
    mkdirSync(join(into, "bin"), { recursive: true });
    copyFileSync(file, join(into, "bin", "shfmt"));
    chmodSync(join(into, "bin", "shfmt"), 0o755);
}
