import { strict as assert } from "node:assert";
import { spawnSync } from "node:child_process";
import { copyFileSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { parse, parseDocument, stringify } from "yaml";
import type { ClusterConfig } from "../../config/schema/cluster";
import { kubectlPath } from "../../toolchain/locate";
import { commandsBelow } from "../support/docs";
import { FreshClone, runIn } from "../support/engine/freshClone";
import { UserProject } from "../support/engine/userProject";
import { HandMadeCluster } from "../support/lab/handMade";
import { LabCluster } from "../support/lab/labCluster";

describe("the README's way @long", function () {
    this.timeout(900_000);
    this.bail(true);

    let clone: FreshClone;
    let cluster: LabCluster;
    let project: UserProject;
    const address = (host) => cluster.lab.host(host).address;
    const kubectl = (args) => project.run(`${kubectlPath()} --kubeconfig ~/.kube/prod ${args}`);
    const commands = (page, heading) => commandsBelow(page, heading).replace("/path/to/kubeadm-ha", clone.folder);

    before(async () => {
        clone = new FreshClone();
        cluster = new LabCluster("install");
        project = new UserProject();
        await cluster.lab.up(["lb", "m1", "m2", "m3", "w1", "w2"]);
        const { ssh, kubernetesVersion, packages, containerd, kubeadm, network } = cluster.config([], []);
        const extraArgs = [{ name: "enable-admission-plugins", value: "PodNodeSelector" }];
        const settings = {
            kubernetesVersion,
            packages,
            containerd,
            network,
            kubeadm: { ...kubeadm, clusterConfiguration: { apiServer: { extraArgs } } },
        };
        writeFileSync(join(project.home, "lab.yaml"), stringify(settings));
        copyFileSync(ssh.privateKeyFile, join(project.home, ".ssh/id_ed25519"));
    });
    after(async () => {
        await cluster?.remove();
        clone?.remove();
        project?.remove();
    });

    it("creates a cluster with npm 12, a login with sudo, and a plain 'pulumi up'", () => {
        project.useNpm("12.2.3");
        const script = commands("README.md", "Create a cluster")
            .replaceAll("ops@192.0.2", `lab@${cluster.lab.subnet}`)
            // Lab hosts get warnings, such as for a slow disk.
            .replace(/--worker \S+/, "$& --settings ~/lab.yaml --yes || [ $? = 1 ]")
            .replace("pulumi up", "pulumi up --yes");
        const said = project.run(script);
        assert.match(said, /^Next: pulumi up$/m);
        assert.match(said, /command:remote:Command prod-first-master-found/);
        assert.match(said, /NodeRestriction is added/);
        assert.doesNotMatch(said, /warning: (lb|m\d|w1): (?!\d+ MiB are free)/);
        kubectl("wait --for=condition=Ready node/m1 node/m2 node/m3 node/w1 --timeout=180s");
        assert.match(kubectl("-n kube-system get pod kube-apiserver-m3 -o yaml"), /=NodeRestriction,PodNodeSelector/);
        kubectl("-n kube-system rollout status deployment/coredns daemonset/kube-proxy --timeout=180s");
        kubectl("-n kube-flannel rollout status daemonset/kube-flannel-ds --timeout=180s");
        assert.match(project.run("npx kubeadm-ha status --stack prod"), /^m1 .*\bReady\b/m);
        assert.match(project.run(commands("README.md", "Preview in CI")), /Nothing changes/);
    });

    it("previews its growth with both workflows, in a fresh copy without the login key", () => {
        project.run(
            commands("README.md", "Grow it")
                .replace("192.0.2.22", address("w2"))
                .replace(/^pulumi up.*/m, ""),
        );
        const file = join(project.folder, "Pulumi.prod.yaml");
        const stack = parseDocument(readFileSync(file, "utf8"));
        stack.addIn(["config", "kubeadm-ha:cluster", "workers"], { name: "w2", host: address("w2") });
        writeFileSync(file, String(stack));
        project.run("npx kubeadm-ha init --ci gitlab");
        for (const [system, npm] of [
            ["github", "10.9.11"],
            ["gitlab", "11.19.1"],
        ]) {
            project.useNpm(npm);
            const said = project.runWorkflow(system);
            assert.match(said, /with 3 masters and 2 workers\. w2 joins\.\n/);
            assert.doesNotMatch(said, /rolling update|wiped/);
        }
    });

    it("refuses a new host whose sudo logs its input", async () => {
        await cluster.lab.ssh("w2", "echo 'Defaults log_input' >/etc/sudoers.d/log");
        try {
            assert.match(project.run("npx kubeadm-ha check w2 || echo refused"), /sudo logs its input.*refused/s);
        } finally {
            await cluster.lab.ssh("w2", "rm /etc/sudoers.d/log");
        }
    });

    it("grows it, and warns once of what check finds on the new host", async () => {
        const stdin = `
            mkdir -p /etc/cni/net.d && echo '{}' >/etc/cni/net.d/99-other.conflist
            iptables -A INPUT -i lo -j ACCEPT && iptables -A INPUT -s ${cluster.lab.subnet}.0/24 -j ACCEPT
            iptables -A INPUT -m conntrack --ctstate ESTABLISHED -j ACCEPT && iptables -P INPUT DROP
            ip address change ${address("w2")}/24 dev eth0 valid_lft 86400 preferred_lft 86400`;
        await cluster.lab.ssh("w2", "bash -e", { stdin });
        const checked = project.run("npx kubeadm-ha check w2 || [ $? = 1 ]");
        const said = project.run("pulumi up --yes --skip-preview");
        for (const finding of ["99-other.conflist", "no rule accepts the pod network", "leased by DHCP"]) {
            assert.ok(checked.includes(finding), checked);
            assert.match(said.split("Diagnostics:")[1], new RegExp(`warning: w2: .*${finding}`));
        }
        assert.ok(said.indexOf("99-other.conflist") < said.indexOf("prod-w2-host created"), said);
        kubectl("wait --for=condition=Ready node/w2 --timeout=180s");
        assert.doesNotMatch(project.run("pulumi up --yes --expect-no-changes"), /warning: w2/);
    });

    it("changes to a Git URL with npm 12, and gets a workflow that compiles the package", () => {
        project.useNpm("12.2.3");
        project.run(commands("docs/start.md", "From Git").replace(/git\+https\S+/, clone.url));
        project.run("rm -r .github kubeadm-ha-*.tgz && npx kubeadm-ha init --ci github");
        assert.match(project.runWorkflow("github"), /No host joins or leaves/);
    });
});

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
        const { ssh, packages, containerd, kubeadm, network } = cluster.config([], []);
        const settings = { packages, containerd, kubeadm, network, ...more };
        writeFileSync(join(cluster.stack.folder, "lab.yaml"), stringify(settings));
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
