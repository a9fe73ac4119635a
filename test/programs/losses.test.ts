import { strict as assert } from "node:assert";
import { mkdirSync, rmSync, symlinkSync } from "node:fs";
import { dirname, join } from "node:path";
import { stringify } from "yaml";
import { parseDifferences } from "../../cli/repair/differences";
import { state } from "../../components/hostReport/askHosts";
import { parseAnswer } from "../../components/hostReport/hostAnswer";
import { allScripts } from "../../components/ssh/hostScripts";
import { kubeadmPath } from "../../toolchain/locate";
import { HostFolder } from "../support/hostFolder";

const manifests = "etc/kubernetes/manifests";
const keyFile = "etc/kubernetes/files/enc.yaml";

const pod = (name, args, volumes = {}, image = `${name}:1`) => ({
    apiVersion: "v1",
    kind: "Pod",
    metadata: { name, namespace: "kube-system" },
    spec: {
        containers: [
            {
                name,
                image,
                command: [name, ...args],
                volumeMounts: Object.keys(volumes).map((mountPath, index) => ({ name: `v${index}`, mountPath })),
            },
        ],
        volumes: Object.values(volumes).map((path, index) => ({ name: `v${index}`, hostPath: { path } })),
    },
});
const etcd = (path, args = ["--data-dir=/data"], version = "3.6.8") =>
    pod("etcd", args, { "/data": path }, `registry.k8s.io/etcd:${version}-0`);
const apiServer = pod("kube-apiserver", ["--encryption-provider-config=/keys/enc.yaml"], {
    "/keys": "/etc/kubernetes/files/",
});
const aescbc = (...names) => ({ aescbc: { keys: names.map((name) => ({ name, secret: btoa(`secret-${name}`) })) } });
const encryption = (providers, resources = ["secrets"]) => ({
    apiVersion: "apiserver.config.k8s.io/v1",
    kind: "EncryptionConfiguration",
    resources: [{ resources, providers: [...providers, { identity: {} }] }],
});

describe("what a repair would lose, read with the real kubectl", function () {
    this.timeout(300_000);

    let host: HostFolder;
    const write = (path, object, format = stringify) => host.write(path, host.relocate(format(object)));
    beforeEach(() => {
        host = new HostFolder(undefined, [...allScripts(), ...state.scripts, "status/differences.sh"]);
        mkdirSync(join(host.path, "usr/local/bin"), { recursive: true });
        symlinkSync(join(dirname(kubeadmPath()), "kubectl"), join(host.path, "usr/local/bin/kubectl"));
        host.write("var/lib/kubeadm-ha/joined", "yes\n");
        for (const folder of ["etcd", "etcd-moved", "etcd/restored"]) {
            host.write(`var/lib/${folder}/member/wal/0.wal`, "");
        }
        write(`${manifests}/etcd.yaml`, etcd("/var/lib/etcd"));
        write(`${manifests}/kube-apiserver.yaml`, apiServer);
        write(keyFile, encryption([aescbc("one")]));
        record();
    });
    afterEach(() => host.remove());

    const run = (library, script) =>
        host.run([library], script, { env: { PATH: `${host.path}/usr/local/bin:${process.env.PATH}` } });
    const record = () => run("core/record", "forget_record; end_record");

    /** The functions keep it from asking this machine's services. */
    function status(more = "") {
        const input = `ROLE=etcd; curl() { false; }; timeout() { false; }; systemctl() { false; }; ${more}`;
        const { stdout } = host.run([], "bash scripts/status/status.sh < <(cat)", { input });
        const { differences, troubles = [] } = parseAnswer(stdout.replaceAll(host.path, ""));
        return { differences, troubles: troubles.filter(({ words }) => /etcd|manifests/.test(words)) };
    }

    function harm(more = "") {
        const [{ harm, restorable }, ...others] = status(more).differences;
        assert.deepEqual([restorable, others], [harm ? undefined : true, []]);
        return harm ? `${harm.words}: ${harm.advice}` : "none";
    }

    it("is etcd's data in another folder, however the manifest names it", () => {
        write(`${manifests}/etcd.yaml`, etcd("/var/lib/etcd-moved"), JSON.stringify);
        assert.match(harm(), /in \/var\/lib\/etcd-moved, and would be started on \/var\/lib\/etcd,.*keep-etcd-folder/);
        assert.deepEqual(status().troubles, []);
        write(`${manifests}/etcd.yaml`, etcd("/var/lib/etcd", ["--data-dir", "/data/restored"]));
        assert.match(harm(), /in \/var\/lib\/etcd\/restored,.*: stop kubelet and etcd/);
        write(`${manifests}/etcd.yaml`, etcd("/var/lib/no-data"));
        assert.equal(harm(), "none");
        host.write(`${manifests}/etcd.yaml`, "broken: [");
        assert.equal(harm(), "none");
        write(`${manifests}/etcd.yaml`, `${stringify(etcd("/var/lib/etcd-moved"))}broken: [`, String);
        assert.match(harm(), /in \/var\/lib\/etcd-moved,/);
    });

    it("is unknown while containerd gives no answer", () => {
        write(`${manifests}/etcd.yaml`, etcd("/var/lib/etcd"), JSON.stringify);
        assert.match(harm('systemctl() { [ "$2" = is-active ]; }; crictl() { false; }'), /containerd does not tell/);
    });

    it("stays in the status if a move is accepted", () => {
        write(`${manifests}/etcd.yaml`, etcd("/var/lib/etcd-moved"));
        record();
        const { differences, troubles } = status();
        assert.deepEqual([differences, troubles.map(({ level }) => level)], [[], ["yellow"]]);
        assert.match(troubles[0].advice, /mounts \/var\/lib\/etcd-moved at \/var\/lib\/etcd /);
    });

    it("is a newer version of etcd, but not an older one", () => {
        write(`${manifests}/etcd.yaml`, etcd("/var/lib/etcd", undefined, "3.6.11"));
        assert.match(harm(), /etcd 3\.6\.11 has run on its data, and would be replaced by the older 3\.6\.8/);
        assert.equal(
            harm('systemctl() { [ "$2" = is-active ]; }; crictl() { [ "$2" != inspecti ]; }'),
            "none",
            "a typo",
        );
        write(`${manifests}/etcd.yaml`, etcd("/var/lib/etcd", undefined, "3.6.5"));
        assert.equal(harm(), "none");
    });

    it("is any key that the recorded file lacks, and no secret is printed", () => {
        const kms = { kms: { apiVersion: "v2", name: "vault", endpoint: "unix:///kms.sock" } };
        for (const [edited, lost] of [
            [encryption([aescbc("two", "one")]), /enc\.yaml: two: put /],
            [encryption([kms, aescbc("one")]), /enc\.yaml: vault: /],
            [encryption([{ aescbc: { keys: [{ name: "one", secret: "b3RoZXI=" }] } }]), /enc\.yaml: one: /],
            [encryption([aescbc("one")], ["secrets", "configmaps"]), /enc\.yaml: one: /],
            [encryption([]), /^none$/],
            [`broken: [${btoa("secret-two")}`, /cannot be read/],
        ]) {
            write(keyFile, edited, typeof edited === "string" ? String : JSON.stringify);
            assert.match(harm(), lost);
            assert.doesNotMatch(harm(), /c2VjcmV0|b3RoZXI/);
        }
        write(keyFile, encryption([aescbc("two", "one")]));
        assert.match(harm("ADOPTED=yes"), /accept-changes/);
        host.write(`${manifests}/kube-apiserver.yaml`, "broken: [");
        const script = `systemctl() { false; }; copy_repaired_files repaired $PWD/{${keyFile},${manifests}/kube-apiserver.yaml}`;
        assert.match(run("control-plane/recorded-files", `${script}; check_losses repaired`).stdout, /enc\.yaml: two/);
    });

    it("is the keys of an argument that was added by hand", () => {
        write(`${manifests}/kube-apiserver.yaml`, pod("kube-apiserver", []));
        record();
        write(`${manifests}/kube-apiserver.yaml`, apiServer);
        assert.match(harm(), /would lose encryption keys that it has in \/etc\/kubernetes\/files\/enc\.yaml: one/);
    });

    it("is not restored by a rollback while the API server serves", () => {
        const script = (ready) =>
            `ETCD=stacked; systemctl() { false; }; api_server_ready() { ${ready}; }; update_backup`;
        run("control-plane/backup-manifests", "save_manifests");
        write(keyFile, encryption([aescbc("two", "one")]));
        const keptKeys = (ready) => {
            assert.equal(run("control-plane/backup-manifests", script(ready)).status, 0);
            return host.read("var/lib/kubeadm-ha/before-change/manifests/files/enc.yaml").match(/one|two/g);
        };
        assert.deepEqual([keptKeys(false), keptKeys(true)], [["one"], ["two", "one"]]);
    });

    it("does not include a second manifest that was accepted, and then moved away", () => {
        write(`${manifests}/etcd.yaml.bak`, etcd("/var/lib/etcd"));
        write(`${manifests}/kube-vip.yaml`, pod("kube-vip", []));
        record();
        assert.equal(status().troubles.length, 1);
        for (const name of ["etcd.yaml.bak", "kube-vip.yaml"]) {
            rmSync(join(host.path, manifests, name));
        }
        const removed = { kind: "missing", setting: `/${manifests}/kube-vip.yaml` };
        assert.deepEqual(status(), { differences: [{ ...removed, restorable: true }], troubles: [] });
        rmSync(join(host.path, "var/lib/kubeadm-ha/settings-files"), { recursive: true });
        assert.deepEqual(status().differences, [removed]);
    });

    it("is shown as a difference, without secrets", () => {
        write(keyFile, encryption([aescbc("two")]));
        write(`${manifests}/etcd.yaml`, etcd("/var/lib/etcd", ["--data-dir=/data", "--log-level=debug"]));
        const input = `SETTINGS='${host.path}/${keyFile} ${host.path}/${manifests}/etcd.yaml'`;
        const { stdout } = host.run([], "bash scripts/status/differences.sh < <(cat)", { input });
        const changed = [...parseDifferences(stdout).values()].map((lines) =>
            lines.filter((line) => /^[-+]/.test(line)).map((line) => line.replace(/ +/, " ")),
        );
        assert.deepEqual(changed, [
            ["- - name: two", "- secret: [secret]", "+ - name: one", "+ secret: [secret]"],
            ["- - --log-level=debug"],
        ]);
    });
});
