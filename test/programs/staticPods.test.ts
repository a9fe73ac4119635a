import { strict as assert } from "node:assert";
import { mkdirSync, symlinkSync } from "node:fs";
import { dirname, join } from "node:path";
import { allScripts } from "../../components/ssh/hostScripts";
import { kubeadmPath } from "../../toolchain/locate";
import { HostFolder } from "../support/hostFolder";

const manifests = "etc/kubernetes/manifests";
const yaml = (name: string, namespace = "kube-system") =>
    `apiVersion: v1\nkind: Pod\nmetadata:\n  name: ${name}\n  namespace: ${namespace}\n`;
const json = (name: string, containers: object[] = []) =>
    JSON.stringify({
        apiVersion: "v1",
        kind: "Pod",
        metadata: { name, namespace: "kube-system" },
        spec: { containers },
    });

describe("static pods, read with the real kubectl", () => {
    let host: HostFolder;
    beforeEach(() => {
        host = new HostFolder(undefined, [...allScripts(), "status/status.sh", "status/cluster.sh"]);
        mkdirSync(join(host.path, "usr/local/bin"), { recursive: true });
        symlinkSync(join(dirname(kubeadmPath()), "kubectl"), join(host.path, "usr/local/bin/kubectl"));
        host.write(`${manifests}/kube-apiserver.yaml`, yaml("kube-apiserver"));
        host.write(`${manifests}/etcd.yaml`, yaml("etcd"));
    });
    afterEach(() => host.remove());

    function run(library: string, script: string): string {
        const env = { PATH: `${host.path}/usr/local/bin:${process.env.PATH}`, LC_ALL: "C", ROLE: "master" };
        const { stdout, stderr } = host.run([library], `die() { echo "dies: $1"; exit 1; }\n${script}`, { env });
        assert.equal(stderr, "");
        return stdout.replaceAll(host.path, "");
    }

    it("have a second manifest in any file that kubelet reads for the same pod", () => {
        const files = {
            "a, b.json": json("etcd"),
            "kube-apiserver.yaml~": `---\n${yaml('"kube-apiserver"')}---\nbroken: [`,
            ".hidden.yaml": yaml("etcd"),
            "folder/etcd.yaml": yaml("etcd"),
            "etcd.yaml.txt": "notes on etcd",
            "kube-vip.yaml": `${yaml("kube-vip")}---\n${yaml("etcd")}`,
            "other-namespace.yaml": yaml("etcd", "default"),
            "other-kind.yaml": yaml("etcd").replace("Pod", "Service"),
            "only-scheduler.yaml": yaml("kube-scheduler"),
        };
        for (const [name, content] of Object.entries(files)) {
            host.write(`${manifests}/${name}`, content);
        }
        symlinkSync("folder/etcd.yaml", join(host.path, manifests, "link"));
        assert.equal(
            run("node/static-pods", "second_manifests"),
            ["a, b.json", "kube-apiserver.yaml~", "link"].map((name) => `/${manifests}/${name}\n`).join(""),
        );
    });

    it("are red in status with a second manifest, which is no change to accept, and the advice mends that", () => {
        host.write("var/lib/kubeadm-ha/joined", "yes\n");
        run("core/record", "end_record");
        host.write(`${manifests}/etcd (old).yaml`, yaml("etcd"));
        host.write(`${manifests}/kube-vip.yaml`, yaml("kube-vip"));
        // The functions keep it from asking this machine's services.
        const settings = "ROLE=etcd; curl() { false; }; timeout() { false; }; systemctl() { false; }";
        const status = () =>
            host
                .run([], "bash scripts/status/status.sh < <(cat)", { input: settings })
                .stdout.split("\n")
                .filter((line) => line.includes("/manifests/"));
        const [difference, trouble, ...more] = status();
        assert.deepEqual([difference, more], [`new\t${host.path}/${manifests}/kube-vip.yaml\t`, []]);
        assert.match(trouble, /^trouble\tred\t.*\/etcd \(old\)\.yaml defines a static pod a second time/);
        run("core/say", `${/'(mv [^']+)'/.exec(trouble)?.[1]}`);
        assert.deepEqual(status(), [difference]);
    });

    it("refuse the first encryption keys beside a second manifest, but not later ones, which need no restart", () => {
        host.write(`${manifests}/copy`, yaml("kube-apiserver"));
        host.write("run/kubeadm-ha/encryption.yaml", "- identity: {}\n- name: new\n");
        const script = `completed_encryption() { :; }; is_safe_encryption() { :; }; keep_copy() { echo written; }
            say() { :; }; follow_encryption`;
        assert.match(run("control-plane/encryption", script), /^dies: .*\/copy defines/);
        host.write("etc/kubernetes/pki/kubeadm-ha-encryption.yaml", "- identity: {}\n");
        assert.equal(run("control-plane/encryption", script), "written\n");
    });

    it("refuse a higher quota beside a second manifest", () => {
        host.write(`${manifests}/copy`, yaml("etcd"));
        host.write(`${manifests}/etcd.yaml`, `${yaml("etcd")}spec:\n  containers:\n  - command:\n    - --name=m1\n`);
        const script = "NODE_NAME=m1; refuse_unsafe_restart() { :; }; say() { :; }; restart_with_quota 1";
        assert.match(run("control-plane/higher-quota", script), /^dies: .*\/copy defines/);
    });

    it("run as their manifests say with a sidecar, variables and `args`, but not with other arguments", () => {
        const etcd = { name: "etcd", image: "etcd:3", command: ["etcd", "--ip=$(IP)"], args: ["--a=[b] *\\"] };
        host.write(`${manifests}/etcd.yaml`, json("etcd", [{ name: "side", image: "side", command: ["x"] }, etcd]));
        // As crictl 1.37.0 answers with containerd 1.7.35 and 2.3.7.
        const runs = (...args: string[]) =>
            run(
                "node/static-pods",
                `crictl() { case $* in ps*'--image etcd:3 '*) echo 7730a339 ;; inspect*) printf '%s\\n' '${args.join("' '")}' '' ;; esac; }
                if runs_manifest etcd; then echo yes; fi`,
            ) === "yes\n";
        assert.ok(runs("etcd", "--ip=192.0.2.11", "--a=[b] *\\"));
        assert.ok(!runs("etcd", "--ip=192.0.2.11", "--a=b c\\"));
        assert.ok(!runs("etcd", "--ip=192.0.2.11"));
        assert.ok(!runs("etcd", "--ip=192.0.2.11", "--a=[b] *\\", "--removed"));
    });
});
