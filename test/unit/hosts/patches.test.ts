import { strict as assert } from "node:assert";
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { deliver } from "../../../components/hostFiles/delivery";
import { projectFolder } from "../../../toolchain/projectState";
import { HostFolder } from "../../support/hostFolder";

describe("kubeadm patches on a host", () => {
    let host: HostFolder;
    let folder: string;
    beforeEach(() => {
        host = new HostFolder();
        folder = join(host.path, "etc/kubeadm-ha/patches");
    });
    afterEach(() => host.remove());

    /** Receives files on stdin like the step `prepare`. */
    function prepare(names: string[]): void {
        const files = names.map((name) => ({ path: join(folder, name), mode: "0600", content: name }));
        const script = "forget_patches; receive_files";
        const { stderr } = host.run(["core/receive", "node/patches"], script, { input: deliver(files) });
        assert.equal(stderr, "");
    }

    it("are replaced by the configured ones", () => {
        prepare(["etcd.yaml", "kube-apiserver.yaml"]);
        assert.deepEqual(readdirSync(folder).sort(), ["etcd.yaml", "kube-apiserver.yaml"]);
        prepare(["etcd.yaml"]);
        assert.deepEqual(readdirSync(folder), ["etcd.yaml"]);
        assert.equal(readFileSync(join(folder, "etcd.yaml"), "utf8"), "etcd.yaml\n");
    });

    it("are deleted with their folder if none is configured", () => {
        host.write("etc/kubeadm-ha/patches/etcd.yaml", "x");
        prepare([]);
        assert.ok(!existsSync(folder));
    });

    it("are deleted before 'prepare' receives new files", () => {
        const script = readFileSync(join(projectFolder, "hosts", "steps", "prepare.sh"), "utf8");
        assert.match(script, /^ *forget_patches\n *receive_files$/m);
    });
});
