import { strict as assert } from "node:assert";
import { execFileSync, spawnSync } from "node:child_process";
import { accessSync, constants, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, delimiter, join } from "node:path";
import { policyAgent } from "../../config/networkAddons";
import { commandOnPath } from "../../toolchain/commandOnPath";
import { goArchitecture } from "../../toolchain/go";
import { composeImage, layerOf, writeImageArchive } from "../../toolchain/kubernetes/ociImage";
import { newestVersion } from "../../toolchain/kubernetes/releases";
import { checkSha256Sums } from "../../toolchain/kubernetes/sha256Sums";
import { textEntry } from "../../toolchain/kubernetes/tar";
import { pieceFolder } from "../../toolchain/locate";
import { projectFolder } from "../../toolchain/projectState";
import { imageFormats } from "../support/outside/imageFormats";
import { Outside } from "../support/outside/outside";
import { publishImages } from "../support/outside/publishImages";
import { publishReleases } from "../support/outside/publishReleases";
import { type Artefact, releases } from "../support/outside/releases";

const plugins = ["tls", "random", "kubernetes", "command"].map((name) => `pulumi-resource-${name}`);
const pieces = ["pulumi", ...plugins, "bundle"];
const archives = ["node.tar", "master.tar"].map((name) => join("images", name));

/** Tools that a download needs. Go and pulumi are missing, so that nothing can be built or copied instead. */
const tools = ["curl", "gzip", "install", "node", "tar"];

describe("toolchain downloads from simulated official sites @long", function () {
    this.timeout(300_000);

    let folder: string;
    let outside: Outside;

    before(async () => {
        folder = mkdtempSync(join(tmpdir(), "outside-"));
        const files = join(folder, "files");
        await publishReleases(files, releases);
        const agent = join(folder, "agent.tar");
        const spec = { architecture: goArchitecture(), created: newestVersion.released, config: { Entrypoint: [] } };
        const layers = [await layerOf([textEntry("bin/netpol", "")])];
        await writeImageArchive(agent, [composeImage({ name: policyAgent.image, layers, ...spec })]);
        await publishImages(files, [...archives.map((archive) => join(pieceFolder("bundle"), archive)), agent]);
        for (const empty of ["bin", "home"]) {
            mkdirSync(join(folder, empty));
        }
        for (const tool of tools) {
            symlinkSync(commandOnPath(tool) as string, join(folder, "bin", tool));
        }
        outside = await Outside.start(folder);
    });
    after(() => {
        outside?.stop();
        rmSync(folder, { recursive: true, force: true });
    });

    /** Runs `npm run toolchain` with its own cache, as on a machine without Go. */
    function toolchain(cache: string, names: string[], environment = outside.environment) {
        const { status, stdout, stderr } = spawnSync("tsx", ["toolchain/main.ts", ...names], {
            cwd: projectFolder,
            encoding: "utf8",
            env: {
                ...environment,
                PATH: [join(projectFolder, "node_modules", ".bin"), join(folder, "bin")].join(delimiter),
                HOME: join(folder, "home"),
                KUBEADM_HA_CACHE: join(folder, cache),
                GOPROXY: "off",
            },
        });
        return { status, output: stdout + stderr };
    }

    /** Status codes of all requests for an official file, in order. */
    function answersFor(file: string): number[] {
        return outside
            .requests()
            .filter(({ url }) => url.includes(file))
            .map(({ status }) => status);
    }

    function archiveOf(plugin: string): string {
        const release = releases.find(({ folder }) => folder.includes(plugin.replace("resource-", "")));
        const name = Object.keys(release?.files ?? {}).find((file) => file.endsWith(".tar.gz"));
        return `https://${release?.folder}/${name}`;
    }

    describe("with an empty cache, one interrupted connection and one 502 response", () => {
        const brokenOff = archiveOf("pulumi-resource-tls");
        const made = (piece: string) => join(folder, "cache", "pieces", basename(pieceFolder(piece)));

        before(() => {
            outside.fail("broken off", brokenOff);
            outside.fail("bad gateway", `https://${releases.find(({ files }) => files.kubelet)?.folder}/kubelet`);
            const { status, output } = toolchain("cache", pieces);
            assert.equal(status, 0, output);
        });

        it("downloads every artifact", () => {
            const history = join(folder, "cache", "history");
            const sources = readdirSync(history).map(
                (file) => JSON.parse(readFileSync(join(history, file), "utf8")).source,
            );
            assert.deepEqual(
                sources,
                pieces.map(() => "official download"),
            );
        });

        it("resumes an interrupted download, and repeats a failed one", () => {
            assert.deepEqual(answersFor(basename(brokenOff)), [302, 200, 302, 206]);
            assert.deepEqual(answersFor("/kubelet"), [200, 502, 200]);
        });

        it("requests only files that exist", () => {
            const failed = outside.requests().filter(({ status }) => status >= 400);
            assert.deepEqual(
                failed.map(({ status }) => status),
                [502],
            );
        });

        it("installs the same programs as published", () => {
            const programs = releases.flatMap(({ files }) => Object.values(files).flatMap(programsOf));
            for (const program of programs.filter((each) => !each.startsWith("shfmt/"))) {
                const [piece, ...path] = program.split("/");
                const file = join(made(piece), ...path);
                accessSync(file, constants.X_OK);
                assert.ok(readFileSync(file).equals(readFileSync(join(pieceFolder(piece), ...path))), program);
            }
        });

        it("makes the same bundle with the command `bundle`, and adds the policy agent", () => {
            const output = join(folder, "bundle");
            execFileSync("tsx", ["cli/main.ts", "bundle", newestVersion.kubernetes, "--output", output], {
                cwd: projectFolder,
                env: { ...outside.environment, PATH: process.env.PATH, HOME: join(folder, "home") },
                stdio: "pipe",
            });
            const sums = (bundle: string) => readFileSync(join(bundle, "SHA256SUMS"), "utf8");
            const [before, after] = sums(join(output, goArchitecture())).split(/^.*images\/policies.tar\n/m);
            assert.equal(before + after, sums(made("bundle")));
        });

        it("creates a complete bundle with the registries' compressed layers", async () => {
            const listed = await checkSha256Sums(made("bundle"));
            assert.ok(archives.every((archive) => listed.includes(archive)));
            for (const archive of archives) {
                const read = (path: string) =>
                    execFileSync("tar", ["-xOf", join(made("bundle"), archive), path], { maxBuffer: 2 ** 30 });
                const blob = (digest: string) => read(`blobs/${digest.replace(":", "/")}`);
                for (const { digest, mediaType, annotations } of JSON.parse(read("index.json").toString()).manifests) {
                    const name = annotations["io.containerd.image.name"];
                    const format = imageFormats[name.split("/")[0]];
                    assert.equal(mediaType, format.manifest, name);
                    for (const layer of JSON.parse(blob(digest).toString()).layers) {
                        assert.equal(layer.mediaType, format.layer, name);
                        assert.equal(blob(layer.digest).readUInt16BE(), 0x1f8b, `${name}: not gzip`);
                    }
                }
            }
        });
    });

    describe("with errors", () => {
        it("refuses an shfmt with a wrong checksum, and requests no list of checksums", () => {
            const { status, output } = toolchain("shfmt", ["shfmt"]);
            assert.notEqual(status, 0);
            const thrownAway =
                /(https:\S+) was thrown away: its sha256 is [0-9a-f]{64}, but [0-9a-f]{64} was published/;
            const [, url] = thrownAway.exec(output) ?? [];
            assert.match(
                url,
                /^https:\/\/github\.com\/mvdan\/sh\/releases\/download\/v([0-9.]+)\/shfmt_v\1_linux_(amd|arm)64$/,
            );
            assert.match(output, /build from Go modules: /);
            assert.deepEqual(answersFor("mvdan/sh"), [302]);
        });

        it("builds from source if the official sites are unreachable", () => {
            const nobody = { ...outside.environment, HTTPS_PROXY: "http://127.0.0.1:1" };
            const { status, output } = toolchain("unreachable", ["pulumi-resource-random"], nobody);
            assert.notEqual(status, 0);
            assert.match(output, /Official downloads are unreachable/);
            assert.doesNotMatch(output, /refused/);
            assert.match(output, /build from Go modules: /);
        });

        it("does not build from source after repeated interruptions, and resumes in the next run", () => {
            const url = archiveOf("pulumi-resource-random");
            outside.fail("broken off", url, 4);
            const { status, output } = toolchain("brokenOff", ["pulumi-resource-random"]);
            assert.notEqual(status, 0);
            assert.ok(output.includes(`the download of ${url} failed 4 times, the last time with: curl:`), output);
            assert.doesNotMatch(output, /build from Go modules/);
            assert.equal(toolchain("brokenOff", ["pulumi-resource-random"]).status, 0);
            assert.equal(outside.requests().at(-1)?.status, 206);
        });
    });
});

/** Toolchain files in a published file, as "PIECE/PATH". */
function programsOf(artefact: Artefact): string[] {
    if ("program" in artefact) {
        return [artefact.program];
    }
    return "members" in artefact ? Object.values(artefact.members) : [];
}
