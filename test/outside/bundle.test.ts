import { strict as assert } from "node:assert";
import { execFileSync, spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import {
    cpSync,
    existsSync,
    mkdirSync,
    mkdtempSync,
    readdirSync,
    readFileSync,
    rmSync,
    statSync,
    writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { parse } from "yaml";
import { packages } from "../../config/schema/packages";
import { checkSha256Sums } from "../../toolchain/kubernetes/sha256Sums";
import { projectFolder } from "../../toolchain/projectState";
import { HostFolder } from "../support/hostFolder";
import { Outside } from "../support/outside/outside";
import { publishSmallRelease, smallImages, smallVersion as version } from "../support/outside/smallRelease";

const both = ["--arch", "amd64", "--arch", "arm64"];
const kubelet = `dl.k8s.io/release/v${version}/bin/linux/arm64/kubelet`;
const cli = ["--require", require.resolve("tsx/cjs"), join(projectFolder, "cli/main.ts"), "bundle"];

describe("kubeadm-ha bundle, from simulated official sites", function () {
    this.timeout(300_000);

    let folder: string;
    let outside: Outside;
    /** A bundle with both architectures, and its settings. */
    let complete: string;
    let settings: { url: string; sha256: string };

    before(async () => {
        folder = mkdtempSync(join(tmpdir(), "outside-"));
        await publishSmallRelease(folder);
        outside = await Outside.start(folder);
        settings = made([version, ...both]);
        complete = join(folder, "bundles", version);
    });
    after(() => {
        outside?.stop();
        rmSync(folder, { recursive: true, force: true });
    });

    const options = (env = {}) => ({
        cwd: folder,
        encoding: "utf8" as const,
        env: { ...outside.environment, PATH: process.env.PATH, HOME: folder, ...env },
    });

    function made(args: string[], env = {}): typeof settings {
        const { status, stdout, stderr } = spawnSync(process.execPath, [...cli, ...args], options(env));
        assert.equal(status, 0, stderr);
        return parse(stdout).packages;
    }

    function refusal(args: string[], env = {}): string {
        const { status, stdout, stderr } = spawnSync(process.execPath, [...cli, ...args], options(env));
        assert.deepEqual([status, stdout], [1, ""], stderr);
        return stderr;
    }

    it("prints valid settings, whose digest covers both architectures", async () => {
        const sha256 = execFileSync("sha256sum", [join(complete, "SHA256SUMS")])
            .toString()
            .slice(0, 64);
        assert.deepEqual(packages.parse(settings), { source: "bundle", url: `file://${complete}`, sha256 });
        assert.deepEqual(readdirSync(complete).sort(), ["SHA256SUMS", "amd64", "arm64"]);
        assert.deepEqual(await checkSha256Sums(complete), ["amd64/SHA256SUMS", "arm64/SHA256SUMS"]);
    });

    for (const architecture of ["amd64", "arm64"]) {
        it(`has the programs and the images of that patch for ${architecture}`, async () => {
            const files = (await checkSha256Sums(join(complete, architecture))).filter(
                (file) => !/LICENSE|README/.test(file),
            );
            const text = files.map((file) => readFileSync(join(complete, architecture, file), "latin1")).join("");
            assert.deepEqual(new Set(text.match(/(?<=made for )a..64/g)), new Set([architecture]));
            assert.deepEqual(text.match(/(?<="io.containerd.image.name":")[^"]+/g)?.sort(), [...smallImages].sort());
        });
    }

    it("gives a host its programs over HTTPS", () => {
        cpSync(complete, join(folder, "files/dl.k8s.io/mirror"), { recursive: true });
        const host = new HostFolder(join(folder, "host"));
        const env = {
            ...outside.environment,
            NO_PROXY: "",
            LOGIN_PROXY_HTTPS: outside.proxy,
            BUNDLE_URL: "https://dl.k8s.io/mirror",
            BUNDLE_SHA256: settings.sha256,
        };
        const script = 'uname() { echo aarch64; }; fetch_sums; install_all bin "$PWD/programs"';
        assert.equal(host.run(["packages/kubernetes-bundle"], script, { env }).status, 0, host.read("log"));
        assert.match(host.read("programs/kubelet"), /made for arm64/);
    });

    it("downloads nothing for a complete bundle", () => {
        const before = outside.requests().length;
        assert.deepEqual(made([`v${version}`, ...both, "--json"]), settings);
        assert.equal(outside.requests().length, before);
    });

    it("takes KUBEADM_HA_ARCH, and gives the same result when an architecture is added later", () => {
        const [args, env] = [[version, "--output", "by steps"], { KUBEADM_HA_ARCH: "arm64" }];
        packages.parse(made(args, env));
        assert.deepEqual(readdirSync(join(folder, "by steps")).sort(), ["SHA256SUMS", "arm64"]);
        assert.equal(made([...args, "--arch", "amd64"], env).sha256, settings.sha256);
    });

    it("continues in the middle of a file after it was killed, with the same result", async () => {
        const args = [version, ...both, "--output", "killed"];
        const scratch = join(folder, `killed/.unfinished/${version}-arm64`);
        outside.fail("broken off", kubelet, 2);
        const child = spawn(process.execPath, [...cli, ...args], { ...options(), stdio: "ignore", detached: true });
        while (!statSync(join(scratch, "downloads/kubelet.part"), { throwIfNoEntry: false })?.size) {
            assert.equal(child.exitCode, null);
            await sleep(20);
        }
        process.kill(-Number(child.pid), "SIGKILL"); // with its curl
        await once(child, "exit");
        assert.ok(!existsSync(join(folder, "killed/SHA256SUMS")));
        mkdirSync(join(scratch, "blobs"));
        writeFileSync(join(scratch, "blobs/tagged.json.part"), "the start of another image's manifest");

        const before = outside.requests().length;
        assert.equal(made(args).sha256, settings.sha256);
        const again = outside
            .requests()
            .slice(before)
            .filter(({ url }) => /amd64|\/kube(adm|let)$/.test(url));
        assert.deepEqual(
            new Set(again.map(({ url, status }) => `${status} ${url}`)),
            new Set([`206 https://${kubelet}`]),
        );
    });

    it("refuses a download with a wrong checksum", () => {
        const list = join(folder, "files", `${kubelet}.sha256`);
        const right = readFileSync(list);
        writeFileSync(list, "0".repeat(64));
        try {
            assert.match(refusal([version, "--arch", "arm64", "--output", "wrong"]), /kubelet was thrown away/);
        } finally {
            writeFileSync(list, right);
        }
        assert.deepEqual(readdirSync(join(folder, "wrong")), [".unfinished"]);
    });

    it("refuses a folder with another version, a flat bundle or a damaged one", () => {
        assert.match(refusal(["1.37.2", "--output", complete]), /has Kubernetes 1.34.99, not 1.37.2/);
        assert.match(refusal([version, "--output", join(complete, "amd64")]), /belongs to a flat bundle/);
        cpSync(complete, join(folder, "damaged"), { recursive: true });
        writeFileSync(join(folder, "damaged/arm64/bin/runc"), "");
        assert.match(refusal([version, "--output", "damaged"]), /arm64 is damaged.*bin\/runc.*\nRemove that folder/);
    });

    it("explains a version that does not exist, and missing tools", () => {
        assert.match(refusal(["1.37.99"]), /404\nCheck that 1.37.99 has been released/);
        assert.match(refusal([version], { PATH: "" }), /lacks tools that the downloads need: curl, tar/);
    });

    it("explains a disk without hard links, such as a stick with exFAT", () => {
        // Source: link(2), EPERM
        const error = 'Object.assign(new Error("EPERM"), { code: "EPERM", syscall: "link" })';
        writeFileSync(join(folder, "exfat.cjs"), `require("node:fs").linkSync = () => { throw ${error}; };`);
        const words = refusal([version, "--output", "stick"], { NODE_OPTIONS: "--require ./exfat.cjs" });
        assert.match(words, /stick has no hard links.*another disk/);
    });

    it("gives the same result from the installed npm package, and shows its progress @long", () => {
        const npm = (cwd: string, ...args: string[]) =>
            execFileSync("npm", [...args, "--silent"], { cwd, encoding: "utf8" }).trim();
        const archive = npm(projectFolder, "pack", "--ignore-scripts=false", "--pack-destination", folder);
        writeFileSync(join(folder, "package.json"), "{}");
        npm(folder, "install", "--ignore-scripts", "--no-audit", "--no-fund", "--prefer-offline", `./${archive}`);
        const args = ["bundle", version, ...both, "--output", "installed"];
        const { status, stdout, stderr } = spawnSync(join(folder, "node_modules/.bin/kubeadm-ha"), args, options());
        assert.equal(status, 0, stderr);
        assert.equal(parse(stdout).packages.sha256, settings.sha256);
        assert.match(stderr, /^amd64: downloads kubelet$.*^arm64: pulls registry.k8s.io\/pause:3.10.99$/ms);
    });
});
