import { strict as assert } from "node:assert";
import { chmodSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { HostFolder } from "../../support/hostFolder";

describe("the programs that a step runs", () => {
    let host: HostFolder;
    beforeEach(() => {
        host = new HostFolder();
        const path = `${host.path}/usr/local/bin:${host.path}/usr/bin:/usr/bin:/bin`;
        host.write("scripts/step", host.read("scripts/step").replace(/ PATH=\S+/, ` PATH=${path}`));
    });
    afterEach(() => host.remove());

    function install(folder: string, ...names: string[]): void {
        for (const name of names) {
            host.write(`${folder}/${name}`, `#!/bin/sh\necho ${folder}/${name}\n`);
            chmodSync(join(host.path, folder, name), 0o755);
        }
    }

    /** Source: create_symlinks in install.sh of k3s-io/k3s */
    function installK3s(): void {
        install("usr/local/bin", "k3s");
        for (const name of ["crictl", "ctr", "kubectl"]) {
            symlinkSync("k3s", join(host.path, "usr/local/bin", name));
        }
    }

    function step(script: string, env = {}): string[] {
        host.write("scripts/steps/probe.sh", `set -euo pipefail\n${script}\n`);
        const { status, stdout, stderr } = host.run([], "bash scripts/step probe", { env });
        assert.equal(status, 0, stderr);
        return stdout.replaceAll(host.path, "").trim().split("\n");
    }

    const tools = "crictl; timeout 5 ctr; xargs kubectl </dev/null";
    const ofPackages = ["usr/bin/crictl", "usr/bin/ctr", "usr/bin/kubectl"];

    it("are those of the packages, although k3s has links of their names", () => {
        installK3s();
        install("usr/bin", "containerd", "crictl", "ctr", "kubectl", "kubelet");
        assert.deepEqual(step(tools), ofPackages);
    });

    it("are those that the step has just installed", () => {
        installK3s();
        install("usr/bin", "kubeadm");
        install("packages", "containerd", "crictl", "ctr", "kubectl", "kubelet");
        const script = `. "$STEP_LIB/packages/kubernetes-repositories.sh"
            has_packages() { false; }; use_repositories() { :; }; hold_packages() { :; }; containerd_is_old() { false; }
            install_versions() { cp packages/* usr/bin; }
            crictl; has_crictl || echo missing; install_packages; ${tools}`;
        const env = { KUBERNETES_VERSION: "1.37.2", CONTAINERD_PACKAGE: "containerd.io", CONTAINERD_VERSION: "" };
        assert.deepEqual(step(script, { ...env, CONTAINERD_UPGRADE: "no" }), [
            "usr/local/bin/k3s",
            "missing",
            "packages/crictl",
            "packages/ctr",
            "packages/kubectl",
        ]);
    });

    it("are not a downloaded kubectl, which stays in the record of an earlier version", () => {
        install("usr/bin", "containerd", "crictl", "ctr", "kubectl", "kubelet");
        install("usr/local/bin", "kubectl");
        assert.deepEqual(step(tools), ofPackages);
        assert.match(host.read("var/lib/kubeadm-ha/settings"), /\/usr\/local\/bin\/kubectl\t/);
    });

    it("stay where an adopted host has them", () => {
        install("usr/bin", "containerd", "ctr", "kubelet");
        install("usr/local/bin", "containerd", "crictl", "ctr", "kubectl-1.37");
        symlinkSync("kubectl-1.37", join(host.path, "usr/local/bin/kubectl"));
        assert.deepEqual(step(tools), ["usr/local/bin/crictl", "usr/local/bin/ctr", "usr/local/bin/kubectl-1.37"]);
    });

    it("get none of the login's settings", () => {
        const names = ["CONTAINERD_ADDRESS", "CONTAINERD_SNAPSHOTTER", "KUBECONFIG", "KUBERC", "KUBECTL_APPLYSET"];
        const env = Object.fromEntries([...names, "CRI_CONFIG_FILE"].map((name) => [name, "of-the-login"]));
        assert.deepEqual(step('env | grep of-the-login || cat "$CRI_CONFIG_FILE"; echo "$CONTAINERD_ADDRESS"', env), [
            "timeout: 30",
            "/run/containerd/containerd.sock",
        ]);
    });

    it("do not read the login's .curlrc", () => {
        host.write("root/.curlrc", 'write-out = "of-the-login"\n');
        host.write("file", "content");
        const home = join(host.path, "root");
        for (const env of [{ HOME: home }, { CURL_HOME: home }]) {
            assert.deepEqual(step(`curl --silent file://${host.path}/file`, env), ["content"]);
        }
    });
});
