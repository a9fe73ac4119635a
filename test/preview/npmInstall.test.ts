import { strict as assert } from "node:assert";
import { existsSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { FreshClone, installIn, runIn } from "../support/engine/freshClone";

// npmPackage.test.ts runs the same files with the engine.
describe("installation with npm @long", function () {
    this.timeout(600_000);

    let clone: FreshClone;
    let folder: string;
    let installed: string;

    before(() => {
        clone = new FreshClone();
        folder = mkdtempSync(join(tmpdir(), "kubeadm-ha-install-"));
        installed = join(folder, "node_modules", "kubeadm-ha");
        installIn(folder, clone.url);
    });
    after(() => {
        clone?.remove();
        rmSync(folder, { recursive: true, force: true });
    });

    it("gives the commands from Git", () => {
        assert.match(
            runIn(folder, "npx", "--offline", "kubeadm-ha", "status", "--help"),
            /^Usage: npx kubeadm-ha status/,
        );
    });

    it("gives the components and the program from Git, as JavaScript", () => {
        const program = `
            import { KubeadmCluster } from "kubeadm-ha";
            import program from "kubeadm-ha/program";
            console.log(typeof KubeadmCluster.create, typeof program);`;
        assert.equal(runIn(folder, "node", "--input-type=module", "--eval", program), "function function");
    });

    it("compiles nothing in the script that npm ci runs in a clone", () => {
        runIn(clone.folder, "npm", "run", "--if-present", "prepare");
        assert.ok(!existsSync(join(clone.folder, "dist")));
    });

    it("gives the same files with npm pack, and leaves the clone clean", () => {
        runIn(folder, "tar", "-xzf", clone.pack());
        runIn(folder, "sh", "-c", 'diff --recursive --brief --exclude=node_modules package "$0" >&2', installed);
        assert.equal(runIn(clone.folder, "git", "status", "--short"), "");
    });

    it("says at each entry point what to do if npm did not compile the package", () => {
        rmSync(join(installed, "dist"), { recursive: true, force: true });
        for (const [program, ...args] of [
            ...["", "/program", "/signCertificate"].map((path) => ["node", "--eval", `require("kubeadm-ha${path}")`]),
            [join(folder, "node_modules/.bin/kubeadm-ha"), "--help"],
            [join(installed, "package/pulumi-resource-kubeadm-ha")],
        ]) {
            assert.throws(() => runIn(folder, program, ...args), /is not compiled[\s\S]*without --ignore-scripts/);
        }
    });
});
