import { strict as assert } from "node:assert";
import { spawnSync } from "node:child_process";
import { readdirSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { stringify } from "yaml";
import { FreshClone, installIn } from "../support/engine/freshClone";
import { LabCluster } from "../support/lab/labCluster";

describe("new project with the npm package @long", function () {
    this.timeout(900_000);

    let clone: FreshClone;
    let cluster: LabCluster;

    before(() => {
        clone = new FreshClone();
    });
    beforeEach(() => {
        cluster = new LabCluster("install");
    });
    afterEach(() => cluster?.remove());
    after(() => clone?.remove());

    it("creates a cluster and shows its status: from Git, without the plugin", async () => {
        createProject(clone.url);
        await createCluster();
        assert.equal(typeOfInit(), "command:remote:Command");
        assertHealthy();
    });

    it("creates a cluster and shows its status: from npm pack, with the plugin", async () => {
        createProject(clone.pack(), { providers: [{ name: "kubeadm-ha", path: "./node_modules/kubeadm-ha/package" }] });
        await createCluster();
        assert.match(typeOfInit(), /^kubeadm-ha:/);
        assertHealthy();
    });

    /** Empties the stack's folder, except for the engine's own files, and follows package/npm.md in it. */
    function createProject(source: string, plugins?: object): void {
        const { folder, name } = cluster.stack;
        const ofEngine = ["state", "tmp", "passphrase", `Pulumi.${name}.yaml`];
        for (const file of readdirSync(folder).filter((file) => !ofEngine.includes(file))) {
            rmSync(join(folder, file), { recursive: true });
        }
        installIn(folder, source);
        writeFileSync(join(folder, "Pulumi.yaml"), stringify({ name: "kubeadm-ha", runtime: "nodejs", plugins }));
        writeFileSync(join(folder, "index.js"), 'module.exports = require("kubeadm-ha/program");\n');
    }

    async function createCluster(): Promise<void> {
        await cluster.lab.up(["lb", "m1"]);
        // Without the setting, Pulumi.yaml decides.
        cluster.stack.configure({ cluster: cluster.config(["m1"], [], { runner: undefined }) });
        cluster.stack.upOrThrow();
        assert.deepEqual(cluster.readyNodes(), ["m1"]);
    }

    /** Type of the resource that ran `kubeadm init`. */
    function typeOfInit(): string {
        const resources: { urn: string; type: string }[] = JSON.parse(cluster.stack.export()).deployment.resources;
        return resources.find(({ urn }) => urn.endsWith("-first-master-found"))?.type ?? "";
    }

    function assertHealthy(): void {
        const { stack } = cluster;
        const command = ["--offline", "kubeadm-ha", "status", "--stack", stack.name];
        const { status, stdout, stderr } = spawnSync("npx", command, {
            cwd: stack.folder,
            env: stack.environment(),
            encoding: "utf8",
        });
        assert.equal(status, 0, stdout + stderr);
        assert.match(stdout, /^m1 .*\bReady\b/m);
    }
});
