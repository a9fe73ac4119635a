import { strict as assert } from "node:assert";
import { execFileSync } from "node:child_process";
import { mkdirSync, rmSync } from "node:fs";
import { join } from "node:path";
import { writeIndex } from "../../../cli/bundle/folder";
import { writeSha256Sums } from "../../../toolchain/kubernetes/sha256Sums";
import { HostFolder } from "../../support/hostFolder";

describe("a host and a bundle with several architectures", () => {
    let host: HostFolder;
    let folder: string;
    let bundle: { BUNDLE_URL: string; BUNDLE_SHA256: string };

    beforeEach(async () => {
        host = new HostFolder();
        mkdirSync(join(host.path, "etc/systemd/system"), { recursive: true });
        folder = join(host.path, "bundle");
        await add("amd64");
    });
    afterEach(() => host.remove());

    async function add(architecture: string, content = architecture): Promise<void> {
        for (const file of ["bin/kubeadm", "cni/bridge", "images/node.tar"]) {
            host.write(`bundle/${architecture}/${file}`, content);
        }
        host.write(`bundle/${architecture}/bin/kubelet`, "#!/bin/sh\necho Kubernetes v1.37.2\n");
        await writeSha256Sums(join(folder, architecture));
        bundle = { BUNDLE_URL: `file://${folder}`, BUNDLE_SHA256: writeIndex(folder) };
    }

    /** Returns what the script prints, or why it fails. */
    function on(machine: string, script: string): string {
        const standIns = `uname() { echo ${machine}; }; ctr() { cat "\${*: -1}" >imported; }; containerd_is_old() { false; }`;
        const { status, stdout, stderr } = host.run(
            ["packages/kubernetes-bundle", "node/host-check"],
            `${standIns}\n${script}`,
            {
                env: { ...bundle, ROLE: "worker", KUBERNETES_VERSION: "1.37.2" },
            },
        );
        return status === 0 ? stdout + stderr : `fails: ${stderr}${host.read("run/kubeadm-ha/reason-test")}`;
    }
    const install = (machine: string) => on(machine, "install_packages; import_images");
    const check = (machine: string) => on(machine, "check_bundle_architecture");
    const differs = () => on("x86_64", "if packages_differ; then echo yes; fi") !== "";

    for (const [machine, architecture] of [
        ["x86_64", "amd64"],
        ["aarch64", "arm64"],
    ]) {
        it(`installs the files for ${architecture} on ${machine}`, async () => {
            await add("arm64");
            assert.equal(check(machine), "");
            assert.doesNotMatch(install(machine), /fails/);
            for (const file of ["usr/local/bin/kubeadm", "opt/cni/bin/bridge", "imported"]) {
                assert.equal(host.read(file), architecture);
            }
        });
    }

    it("installs nothing when another architecture is added, but notices a change of its own", async () => {
        install("x86_64");
        await add("arm64");
        assert.deepEqual([differs(), install("x86_64")], [false, ""]);
        await add("amd64", "newer");
        assert.ok(differs());
    });

    it("repeats a failed import once, and then names the archive", () => {
        const withCtr = (body) => on("x86_64", `ctr() { ${body}; }; install_packages; import_images`);
        assert.match(withCtr("false"), /could not import \S+node.tar/);
        assert.doesNotMatch(withCtr("! mkdir tried"), /fails/);
    });

    it("takes a flat bundle, and installs nothing when that gets an index", async () => {
        const BUNDLE_SHA256 = execFileSync("sha256sum", [`${folder}/amd64/SHA256SUMS`])
            .toString()
            .slice(0, 64);
        bundle = { BUNDLE_URL: `file://${folder}/amd64`, BUNDLE_SHA256 };
        assert.equal(check("x86_64"), "");
        assert.doesNotMatch(install("x86_64"), /fails/);
        await add("arm64");
        assert.deepEqual([differs(), install("x86_64")], [false, ""]);
    });

    it("says how to add a missing architecture", async () => {
        const words = /^(red\t|fails: )the bundle is for amd64, and this host is arm64\s.*bundle 1.37.2.*--arch arm64/;
        assert.match(check("aarch64"), words);
        assert.match(install("aarch64"), words);
        await add("arm64");
        assert.match(check("riscv64"), /for amd64 and arm64, and this host is riscv64\t.*source: apt/);
    });

    it("names a folder that was not copied", () => {
        rmSync(join(folder, "amd64"), { recursive: true });
        assert.match(check("x86_64"), /^red\t.*amd64\/SHA256SUMS cannot be read/);
        assert.match(install("x86_64"), /^fails: .*amd64\/SHA256SUMS cannot be read/);
    });

    it("refuses a change at each link of the chain", async () => {
        host.write("bundle/amd64/bin/kubeadm", "changed");
        assert.match(install("x86_64"), /do not match SHA256SUMS of \S+amd64: bin\/kubeadm/);
        await writeSha256Sums(join(folder, "amd64"));
        assert.match(install("x86_64"), /amd64 has digest \w+, not the one in /);
        writeIndex(folder);
        assert.match(install("x86_64"), /not packages.sha256/);
        assert.ok(!host.has("usr/local/bin/kubeadm"));
    });
});
