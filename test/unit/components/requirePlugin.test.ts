import { strict as assert } from "node:assert";
import { spawnSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { bundle } from "../../../package/bundle";
import { projectFolder } from "../../../toolchain/projectState";

describe("advice for a Pulumi.yaml without the plugin", () => {
    it("has the documented path in the npm package", async () => {
        const folder = mkdtempSync(join(tmpdir(), "advice-"));
        try {
            const compiled = join(folder, "node_modules", "kubeadm-ha", "dist", "npm");
            await bundle("components/pulumi/requirePlugin.ts", compiled, "components/index.js", "external");
            writeFileSync(join(folder, "Pulumi.yaml"), "name: mine\n");
            const script = 'require("kubeadm-ha/dist/npm/components").requirePlugin()';
            const env = {
                NODE_PATH: join(projectFolder, "node_modules"),
                PULUMI_NODEJS_PROJECT: "mine",
                PULUMI_HOME: folder,
            };
            const { stderr } = spawnSync(process.execPath, ["--eval", script], { cwd: folder, env, encoding: "utf8" });
            assert.match(stderr, /^ +path: node_modules\/kubeadm-ha\/package$/m);
        } finally {
            rmSync(folder, { recursive: true });
        }
    });
});
