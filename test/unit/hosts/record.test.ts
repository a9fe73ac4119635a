import { strict as assert } from "node:assert";
import { existsSync, rmSync } from "node:fs";
import { join } from "node:path";
import { HostFolder } from "../../support/hostFolder";

describe("record of what the steps have set up", () => {
    const manifest = "etc/kubernetes/manifests/etcd.yaml";
    const kubelet = "var/lib/kubelet/config.yaml";
    let host: HostFolder;
    beforeEach(() => {
        host = new HostFolder();
        host.write(manifest, "first");
        step();
    });
    afterEach(() => host.remove());

    it("shows changes that no step has made, until they are undone", () => {
        host.write(manifest, "by hand");
        host.write(kubelet, "by hand");
        assert.deepEqual(differences(), [`changed /${manifest}`, `new /${kubelet}`]);
        step();
        assert.deepEqual(differences(), [`changed /${manifest}`, `new /${kubelet}`]);
        host.write(manifest, "first");
        rmSync(join(host.path, kubelet));
        assert.deepEqual(differences(), []);
        rmSync(join(host.path, manifest));
        assert.deepEqual(differences(), [`missing /${manifest}`]);
    });

    it("follows the steps, also those that were interrupted", () => {
        step(`echo second >etc/kubernetes/manifests/etcd.yaml`);
        assert.deepEqual(differences(), []);
        run("begin_record; echo third >etc/kubernetes/manifests/etcd.yaml");
        assert.deepEqual(differences(), [], "while a step runs");
        step();
        assert.deepEqual(differences(), []);
        step("rm etc/kubernetes/manifests/etcd.yaml");
        assert.deepEqual(differences(), []);
    });

    it("leaves no files on a new host if the step has left none", () => {
        const folder = join(host.path, "var/lib/kubeadm-ha");
        rmSync(folder, { recursive: true });
        step();
        assert.ok(!existsSync(folder));
    });

    it("begins again if a person accepts the present settings", () => {
        host.write(manifest, "by hand");
        step("forget_record; begin_record");
        assert.deepEqual(differences(), []);
    });

    it("finds a changed server in any kubeconfig, also if others are missing", () => {
        host.write("etc/kubernetes/kubelet.conf", "    server: https://192.0.2.10:6443\n");
        step("forget_record; begin_record");
        host.write("etc/kubernetes/kubelet.conf", "    server: https://192.0.2.66:6443\n");
        assert.deepEqual(differences(), ["changed /etc/kubernetes/kubelet.conf"]);
    });

    it("ignores backends that the health check marks as down, and renewed certificates", () => {
        const server = (more = "") => `    server 192.0.2.11:6443 max_fails=0${more};\n`;
        host.write("etc/kubeadm-ha/nginx.conf", server());
        const kubeconfig = (certificate: string) =>
            `server: https://192.0.2.10:6443\nclient-certificate-data: ${certificate}`;
        host.write("etc/kubernetes/admin.conf", kubeconfig("one"));
        rmSync(join(host.path, "var/lib/kubeadm-ha/settings"));
        step();
        host.write("etc/kubeadm-ha/nginx.conf", server(" down"));
        host.write("etc/kubernetes/admin.conf", kubeconfig("two"));
        assert.deepEqual(differences(), []);
        host.write("etc/kubernetes/admin.conf", "server: https://192.0.2.66:6443");
        assert.deepEqual(differences(), ["changed /etc/kubernetes/admin.conf"]);
    });

    it("has a copy of each file as the last step has left it, with which a change is undone", () => {
        const restore = (path) =>
            host.run(["core/recorded-settings"], `restore_settings ${join(host.path, path)}`).status;
        step(`echo second >${manifest}`);
        host.write(manifest, "by hand");
        host.write(kubelet, "by hand");
        step();
        assert.deepEqual([restore(manifest), restore(kubelet)], [0, 1]);
        assert.equal(host.read(manifest), "second\n");
        step(`rm ${manifest}`);
        assert.equal(run("find var/lib/kubeadm-ha/settings-files -type f"), "");
    });

    function step(change = ":"): void {
        run(`begin_record; ${change}; end_record`);
    }

    function differences(): string[] {
        return run("changes_by_hand").replaceAll(host.path, "").split("\n").filter(Boolean);
    }

    function run(script: string): string {
        const { status, stdout, stderr } = host.run(["core/record"], script);
        assert.equal(status, 0, stderr);
        return stdout;
    }
});
