import { strict as assert } from "node:assert";
import { execFileSync } from "node:child_process";
import { chmodSync, cpSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { devStackFile, projectFolder } from "../../toolchain/projectState";

describe("the lab's stack file after 'npm run pulumi' @long", function () {
    this.timeout(180_000);

    let checkout: string;
    before(() => {
        checkout = mkdtempSync(join(tmpdir(), "checkout-"));
        for (const part of ["components", "config", "lab", "cli", "toolchain", "package.json", "Pulumi.dev.yaml"]) {
            cpSync(join(projectFolder, part), join(checkout, part), { recursive: true });
        }
        symlinkSync(join(projectFolder, "node_modules"), join(checkout, "node_modules"));
        writeFileSync(join(checkout, "Pulumi.yaml"), "name: kubeadm-ha\nruntime: nodejs\n");
        writeFileSync(join(checkout, "index.ts"), 'export const word = require("@pulumi/pulumi").secret("kept");\n');
    });
    after(() => rmSync(checkout, { recursive: true }));

    const pulumi = (args: string[], input = "") => node(["toolchain/pulumi.ts", ...args], input);
    const node = (args: string[], input = "") =>
        execFileSync(process.execPath, ["--require", "tsx/cjs", ...args], {
            cwd: checkout,
            env: { ...process.env, PULUMI_BACKEND_URL: undefined, PULUMI_STACK: undefined },
            input,
            encoding: "utf8",
        }).trim();
    const stackFile = () => readFileSync(join(checkout, "Pulumi.dev.yaml"), "utf8");

    it("is unchanged by 'npm run preview', which needs no stack", () => {
        assert.deepEqual(JSON.parse(node(["toolchain/preview.ts", "--json"])).changeSummary, { create: 1 });
        assert.equal(stackFile(), readFileSync(devStackFile, "utf8"));
    });

    it("is not used by a user who cannot read the state, and who is told to use sudo", () => {
        const backend = join(checkout, ".state", "pulumi");
        const script = `const { preparePulumi } = require("./toolchain/preparePulumi");
            if (process.getuid() === 0) process.setuid("nobody");
            preparePulumi().catch(({ message }) => console.log(message))`;
        chmodSync(backend, 0);
        const said = node(["--eval", script]);
        chmodSync(backend, 0o700);
        assert.match(said, /belongs to another user.*\n.*sudo env "PATH=\$PATH" npm run/);
    });

    it("is unchanged, and the secrets in the state can be read", () => {
        pulumi(["up", "--yes", "--skip-preview"]);
        assert.equal(stackFile(), readFileSync(devStackFile, "utf8"));
        assert.equal(pulumi(["stack", "output", "word", "--show-secrets"]), "kept");
    });

    it("keeps the salt as soon as it contains a secret, also between braces", () => {
        pulumi(["config", "set", "--secret", "--path", "cluster.ssh.user"], "ops");
        assert.match(stackFile(), /^encryptionsalt: /m);
        assert.equal(pulumi(["config", "get", "--path", "cluster.ssh.user"]), "ops");
    });
});
