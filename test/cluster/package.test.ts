import { strict as assert } from "node:assert";
import { execFileSync } from "node:child_process";
import { cpSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { parse, stringify } from "yaml";
import type { ClusterConfig } from "../../config/schema/cluster";
import { version } from "../../package.json";
import { pulumiHome } from "../../toolchain/cache";
import { ensure } from "../../toolchain/ensure";
import { goCommand } from "../../toolchain/go";
import { pieceFolder } from "../../toolchain/locate";
import { projectFolder } from "../../toolchain/projectState";
import { TestStack } from "../support/engine/stack";
import { LabCluster } from "../support/lab/labCluster";

describe("program with a Helm chart (examples/helm-chart) @long", function () {
    this.timeout(1_200_000);

    let cluster: LabCluster;
    before(async () => {
        cluster = new LabCluster("chart", "examples/helm-chart");
        await cluster.lab.up(["lb", "m1", "w1"]);
    });
    after(() => cluster?.remove());

    it("installs the chart in the run that creates the cluster, and removes both", () => {
        cluster.stack.configure({ cluster: cluster.config(["m1"], ["w1"]) });
        cluster.stack.upOrThrow();
        assert.equal(cluster.kubectl("get", "configmap", "greeting", "--output=jsonpath={.data.words}"), "Hello");
        assert.deepEqual(cluster.stack.plan(), []);
        cluster.stack.destroyOrThrow();
    });
});

describe("program with machines and a cluster (examples/machines) @long", function () {
    this.timeout(1_200_000);

    let cluster: LabCluster;
    before(() => {
        cluster = new LabCluster("machines", "examples/machines");
        process.env.KUBEADM_HA_LAB = "machines";
        for (const folder of ["lab", "toolchain"]) {
            symlinkSync(join(projectFolder, folder), join(cluster.stack.folder, folder));
        }
    });
    after(() => {
        delete process.env.KUBEADM_HA_LAB;
        return cluster?.remove();
    });

    it("creates both in one run, and removes them in one", async () => {
        await cluster.lab.up(["lb"]); // which also creates the key for SSH
        const { masters, loadBalancer, ...settings } = cluster.config([], []);
        cluster.stack.configure({ cluster: { ...settings, protect: false } as ClusterConfig });
        cluster.stack.upOrThrow();
        await cluster.consistsOf(["m1", "m2", "m3"], ["w1"]);
        assert.deepEqual(cluster.stack.plan(), []);
        cluster.stack.destroyOrThrow();
    });
});

/** Makes the plugin's archive and installs it, in a Pulumi home of the stack's own. */
function installPlugin(stack: TestStack): void {
    execFileSync("npm", ["run", "--silent", "package"], { cwd: projectFolder });
    const home = join(stack.folder, "home");
    cpSync(join(pulumiHome(), "plugins"), join(home, "plugins"), { recursive: true, verbatimSymlinks: true });
    stack.variables.PULUMI_HOME = home;
    const archive = `pulumi-resource-kubeadm-ha-v${version}-linux-amd64.tar.gz`;
    const install = ["plugin", "install", "resource", "kubeadm-ha", version, "--file"];
    execFileSync("pulumi", [...install, join(projectFolder, "dist", archive)], { env: stack.environment() });
}

describe("SDKs of the Pulumi package @long", function () {
    this.timeout(600_000);

    let stack: TestStack;
    let sdks: string;
    before(async () => {
        await ensure("python-language-host", "sdk-generator");
        stack = new TestStack("python", "examples/python");
        sdks = join(stack.folder, "sdks");
        const generator = join(pieceFolder("sdk-generator"), "bin", "sdk-generator");
        execFileSync(generator, [join(stack.folder, "package", "schema.json"), sdks]);
    });
    after(() => stack?.remove());

    it("plan a cluster in Python (examples/python)", () => {
        const venv = join(stack.folder, "venv");
        execFileSync("python3", ["-m", "venv", venv]);
        execFileSync(join(venv, "bin", "pip"), ["install", "--quiet", "pulumi==3.272.0", join(sdks, "python")]);
        stack.paths.push(join(venv, "bin"), join(pieceFolder("python-language-host"), "bin"));
        const names = stack.plan().map(({ name }) => name);
        assert.ok(names.includes("prod-m3-join"), String(names));
    });

    it("compile in TypeScript", () => {
        const tsc = join(projectFolder, "node_modules", ".bin", "tsc");
        execFileSync(tsc, ["--noEmit", "--project", join(sdks, "nodejs")]);
    });

    it("plan a cluster in Go (examples/go)", async () => {
        const { command, env } = await goCommand(async () => (await ensure("go"))[0].folder);
        const [sdk, program] = [join(sdks, "go", "kubeadmha"), join(stack.folder, "examples", "go")];
        installPlugin(stack);
        const go = (cwd: string, ...args: string[]) =>
            execFileSync(command, args, {
                cwd,
                env: { ...stack.environment(), ...env },
                encoding: "utf8",
                stdio: "pipe",
            });
        const module = "example.com/pulumi-kubeadm-ha/sdk/go/kubeadm-ha";
        go(sdk, "mod", "init", module);
        go(program, "mod", "init", "go-cluster");
        go(program, "mod", "edit", `-replace=${module}=${sdk}`);
        go(program, "get", "github.com/pulumi/pulumi/sdk/v3@v3.279.0");
        cpSync(
            join(projectFolder, "test", "support", "goPreview", "preview_test.go"),
            join(program, "preview_test.go"),
        );
        go(program, "mod", "tidy");
        assert.match(go(program, "test", "-v", "./..."), /prod-m3-join/);
    });
});

describe("program in YAML (examples/yaml) @long", function () {
    this.timeout(1_200_000);
    this.bail(true);

    const masters = ["m1", "m2", "m3"];
    let cluster: LabCluster;

    before(async () => {
        await ensure("yaml-language-host");
        cluster = new LabCluster("package", "examples/yaml");
        cluster.stack.paths.push(join(pieceFolder("yaml-language-host"), "bin"));
        installPlugin(cluster.stack);
        await cluster.lab.up(["lb", ...masters, "w1"]);
    });
    after(() => cluster?.remove());

    it("creates a cluster that grows to three masters, and plans nothing afterwards", async () => {
        declare(["m1"]);
        cluster.stack.upOrThrow();
        assert.deepEqual(cluster.stack.plan(), []);
        declare(masters);
        cluster.stack.upOrThrow();
        await cluster.consistsOf(masters, ["w1"]);
        assert.deepEqual(cluster.stack.plan(), []);
    });

    it("is destroyed", async () => {
        cluster.stack.destroyOrThrow();
        const { stdout } = await cluster.lab.ssh("m1", "ls /etc/kubernetes/manifests 2>/dev/null || true");
        assert.equal(stdout, "");
    });

    /** Replaces the example's hosts with those of the lab. */
    function declare(of: string[]): void {
        const file = join(cluster.stack.programFolder, "Pulumi.yaml");
        const program = parse(readFileSync(file, "utf8"));
        program.resources.prod.properties = cluster.config(of, ["w1"]);
        writeFileSync(file, stringify(program));
    }
});
