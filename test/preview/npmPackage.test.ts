import { strict as assert } from "node:assert";
import { spawnSync } from "node:child_process";
import { appendFileSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { version } from "../../package.json";
import { projectFolder } from "../../toolchain/projectState";
import { runIn } from "../support/engine/freshClone";
import { installNpmPackage } from "../support/engine/npmPackage";
import { StandInCluster } from "../support/engine/standInCluster";
import { UserCas } from "../support/pki/userCas";

describe("npm package", function () {
    this.timeout(300_000);
    this.bail(true);

    let cluster: StandInCluster;
    let folder: string;

    before(async () => {
        cluster = await StandInCluster.start("npm", "test/support/npmProgram");
        folder = cluster.stack.programFolder;
        installNpmPackage(cluster.stack);
        cluster.configure(cluster.config());
    });
    after(() => cluster?.remove());

    /** Runs `npx kubeadm-ha`. */
    const command = (args: string[], input = "") =>
        spawnSync("npx", ["kubeadm-ha", ...args], {
            cwd: folder,
            env: { ...cluster.stack.environment(), PULUMI_STACK: cluster.stack.name },
            input,
            encoding: "utf8",
        });

    it("has the program, and a command that judges its plan", () => {
        const plan = cluster.stack.planFile();
        assert.ok(plan.includes("npm-first-master-found"), plan);
        const { status, stdout, stderr } = command(["check-plan"], plan);
        assert.equal(status, 0, stderr);
        assert.match(stdout, /w1/);
    });

    it("has the plugin, and has certificates signed by your own CAs", () => {
        const plugins = "plugins: { providers: [{ name: kubeadm-ha, path: ./node_modules/kubeadm-ha/package }] }\n";
        appendFileSync(join(folder, "Pulumi.yaml"), plugins);
        const cas = new UserCas(join(folder, "cas"));
        cluster.configure(cluster.config({ runner: "plugin", pki: { external: cas.config } }));
        cluster.stack.upOrThrow();
        assert.ok(cas.forgetCalls().includes("npm-pki-m3-apiserver"));
    });

    it("has commands that read the stack's configuration and check its hosts", () => {
        const { status, stdout, stderr } = command(["config", "--stack", cluster.stack.name]);
        assert.equal(status, 0, stderr);
        assert.match(stdout, /kubernetesVersion: "1\.37\.2"/);
        cluster.hosts.answer("127.0.0.21", "fact\tfirewall\t\n");
        const checked = command(["check", "--stack", cluster.stack.name, "w1"]);
        assert.match(checked.stdout, /^w1 +green$/m, checked.stderr);
    });

    it("has the types of the components", () => {
        const program = readFileSync(join(projectFolder, "examples", "typescript", "index.ts"), "utf8");
        writeFileSync(join(folder, "right.ts"), program);
        writeFileSync(join(folder, "wrong.ts"), program.replace('"1.37.2"', "1.37"));
        const tsc = join(projectFolder, "node_modules", ".bin", "tsc");
        const compile = [
            "--ignoreConfig",
            "--noEmit",
            "--strict",
            "--skipLibCheck",
            "right.ts",
            "wrong.ts",
            "--module",
        ];
        for (const settings of [
            ["node16"],
            ["commonjs", "--moduleResolution", "node", "--ignoreDeprecations", "6.0"],
        ]) {
            const { stdout } = spawnSync(tsc, [...compile, ...settings], { cwd: folder, encoding: "utf8" });
            assert.deepEqual(stdout.match(/^.*TS\d+: .*/gm), [
                "wrong.ts(6,9): error TS2322: Type 'number' is not assignable to type 'string'.",
            ]);
        }
    });

    // The test has the project's copy of the Pulumi SDK, and the package has its own.
    it("passes the mocha test of the template for TypeScript", () => {
        const example = join(cluster.stack.folder, "examples", "typescript");
        const { scripts, dependencies } = JSON.parse(readFileSync(join(example, "package.json"), "utf8"));
        assert.equal(dependencies["kubeadm-ha"], `file:kubeadm-ha-${version}.tgz`);
        mkdirSync(join(example, "node_modules"));
        for (const [from, name] of [
            [folder, "kubeadm-ha"],
            [projectFolder, "@pulumi"],
            [projectFolder, "tsx"],
        ]) {
            symlinkSync(join(from, "node_modules", name), join(example, "node_modules", name));
        }
        assert.match(runIn(example, "sh", "-c", scripts.test), /2 passing/);
    });
});
