import { strict as assert } from "node:assert";
import { spawnSync } from "node:child_process";
import { readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { parse, stringify } from "yaml";
import type { ClusterConfig } from "../../config/schema/cluster";
import { FreshClone, runIn } from "../support/engine/freshClone";
import { HandMadeCluster } from "../support/lab/handMade";
import { LabCluster } from "../support/lab/labCluster";

describe("install, init, pulumi up @long", function () {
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

    it("creates a cluster from a list of hosts: from Git, without the plugin", async () => {
        install(clone.url);
        await cluster.lab.up(["lb", "m1", "w1"]);
        const hosts = ["--load-balancer", login("lb"), "--master", login("m1"), "--worker", login("w1")];
        assertPassed(init(hosts));
        const written = filesOfProject();
        assertPassed(init(hosts));
        assert.deepEqual(filesOfProject(), written);
        up();
        assert.deepEqual(cluster.readyNodes(), ["m1", "w1"]);
        assert.equal(typeOfFirstStep(), "command:remote:Command");
        assertHealthy();
    });

    it("adopts a running cluster: from npm pack, with the plugin", async () => {
        install(clone.pack());
        await cluster.lab.up(["lb", "m1", "w1"]);
        await new HandMadeCluster(cluster, "m1").make({ workers: ["w1"] });
        await cluster.lab.ssh("m1", "touch /tmp/before");

        const refused = init(["--from", login("m1")]);
        assert.equal(refused.status, 2, refused.output);
        assert.match(refused.output, /has no controlPlaneEndpoint.*\n.*--load-balancer/);
        assert.deepEqual(filesOfProject(), {});

        assertPassed(init(["--from", login("m1"), "--load-balancer", login("lb")], { runner: "plugin" }));
        const changed = await cluster.lab.ssh(
            "m1",
            "find /etc /root /usr/local /var/lib/kubeadm-ha /run/kubeadm-ha -newer /tmp/before; true",
        );
        const { masters, workers } = parse(filesOfProject()["Pulumi.install.yaml"]).config["kubeadm-ha:cluster"];
        assert.deepEqual(masters, [{ name: "m1", host: cluster.lab.host("m1").address, adopt: true }]);
        assert.deepEqual(workers, [{ name: "w1", host: cluster.lab.host("w1").address }]);
        up();
        await cluster.consistsOf(["m1"], ["w1"]);
        assert.match(typeOfFirstStep(), /^kubeadm-ha:/);
        assert.equal(changed.stdout.trim(), "", "init has changed files of the master");
    });

    /** Leaves only an empty backend in the stack's folder, and installs the package there. */
    function install(source: string): void {
        const { folder } = cluster.stack;
        assert.equal(cluster.stack.pulumi(["stack", "rm", "--yes"]).status, 0);
        for (const file of readdirSync(folder).filter((file) => !["state", "tmp", "passphrase"].includes(file))) {
            rmSync(join(folder, file), { recursive: true });
        }
        // Otherwise npm would install into a folder further up that has a package.json or node_modules.
        runIn(folder, "npm", "install", "--prefix=.", "--prefer-offline", "--no-audit", "--no-fund", source);
    }

    function login(host: string): string {
        return `root@${cluster.lab.host(host).address}`;
    }

    function init(hosts: string[], more: Partial<ClusterConfig> = {}) {
        const { ssh, packages, containerd, kubeadm } = cluster.config([], []);
        writeFileSync(join(cluster.stack.folder, "lab.yaml"), stringify({ packages, containerd, kubeadm, ...more }));
        const flags = [
            "--ssh-key",
            String(ssh?.privateKeyFile),
            "--settings",
            "lab.yaml",
            "--stack",
            cluster.stack.name,
            "--yes",
        ];
        return run("npx", "--offline", "kubeadm-ha", "init", ...hosts, ...flags);
    }

    /** Lab hosts get warnings, such as for a slow disk. */
    function assertPassed({ status, output }: { status: number | null; output: string }): void {
        assert.ok(status === 0 || status === 1, output);
        assert.match(output, /^Next: pulumi up$/m);
    }

    /** Without --stack: init has selected it. */
    function up(): void {
        const { status, output } = run("pulumi", "up", "--yes", "--skip-preview", "--non-interactive");
        assert.equal(status, 0, output);
    }

    function filesOfProject(): Record<string, string> {
        const { folder } = cluster.stack;
        const names = readdirSync(folder).filter((name) => /^(Pulumi\.|index\.js|known_hosts)/.test(name));
        return Object.fromEntries(names.map((name) => [name, readFileSync(join(folder, name), "utf8")]));
    }

    /** Type of the resource that has created or adopted the cluster. */
    function typeOfFirstStep(): string {
        const resources: { urn: string; type: string }[] = JSON.parse(cluster.stack.export()).deployment.resources;
        return resources.find(({ urn }) => urn.endsWith("-first-master-found"))?.type ?? "";
    }

    function assertHealthy(): void {
        cluster.kubectl("--namespace=kube-system", "rollout", "status", "deployment/coredns", "--timeout=180s");
        cluster.kubectl("--namespace=kube-system", "rollout", "status", "daemonset/kube-proxy", "--timeout=180s");
        cluster.kubectl("--namespace=kube-flannel", "rollout", "status", "daemonset/kube-flannel-ds", "--timeout=180s");
        const { status, output } = run("npx", "--offline", "kubeadm-ha", "status");
        assert.equal(status, 0, output);
        assert.match(output, /^m1 .*\bReady\b/m);
    }

    function run(program: string, ...args: string[]): { status: number | null; output: string } {
        const { stack } = cluster;
        const { status, stdout, stderr } = spawnSync(program, args, {
            cwd: stack.folder,
            env: stack.environment(),
            encoding: "utf8",
        });
        return { status, output: stdout + stderr };
    }
});
