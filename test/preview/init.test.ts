import { strict as assert } from "node:assert";
import { spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { parse } from "yaml";
import { init } from "../../cli/init/main";
import type { InitOptions } from "../../cli/init/request";
import { fingerprint, type HostKey, parseHostKey } from "../../config/schema/hostKey";
import { pulumiEnvironment } from "../../toolchain/locate";
import { projectFolder } from "../../toolchain/projectState";
import { discovered, nodeLine } from "../support/discovered";
import { freePort } from "../support/port";
import { KeyFolder } from "../support/ssh/keyFolder";
import type { LoopbackSshd } from "../support/ssh/loopbackSshd";
import { startNamedHost } from "../support/ssh/namedHost";

describe("init", function () {
    this.timeout(300_000);

    const addresses = { m1: "10.77.0.11", w1: "10.77.0.21", Front: "10.77.0.10", modern: "10.77.0.12" };
    type Name = keyof typeof addresses;
    const hosts = {} as Record<Name, LoopbackSshd>;
    const startFolder = process.cwd();
    let keys: KeyFolder;
    let ofEngine: NodeJS.ProcessEnv;
    let environment: NodeJS.ProcessEnv;
    let folder: string;
    let said: string;

    before(async () => {
        ofEngine = pulumiEnvironment();
        keys = new KeyFolder();
        mkdirSync(keys.path(".ssh"));
        keys.key("host", "-t", "ecdsa");
        keys.key(".ssh/id_ed25519");
        keys.file("authorized", keys.publicKey(".ssh/id_ed25519"));
        for (const name of Object.keys(addresses) as Name[]) {
            const settings = name === "modern" ? ["KexAlgorithms sntrup761x25519-sha512@openssh.com"] : [];
            hosts[name] = await startNamedHost(keys, name, addresses[name], ...settings);
        }
    });
    beforeEach(() => {
        const own = mkdtempSync(keys.path("test-"));
        folder = join(own, "project");
        mkdirSync(join(folder, "node_modules/kubeadm-ha"), { recursive: true });
        writeFileSync(join(folder, "node_modules/kubeadm-ha/package.json"), "{}");
        writeFileSync(join(folder, "node_modules/kubeadm-ha/program.js"), "");
        environment = {
            ...ofEngine,
            PULUMI_HOME: join(own, "home"),
            PULUMI_BACKEND_URL: `file://${own}`,
            PULUMI_CONFIG_PASSPHRASE: "a",
        };
        delete environment.PULUMI_CONFIG_PASSPHRASE_FILE;
        keys.file(".ssh/known_hosts", "");
        said = "";
    });
    afterEach(() => process.chdir(startFolder));
    after(() => {
        for (const host of Object.values(hosts)) {
            host.stop();
        }
        keys.remove();
    });

    const at = (name: Name): string => `root@127.0.0.1:${hosts[name].port}`;
    const keyOf = (name: Name): string => keys.publicKey(`${name}.key`);
    const lineOf = (name: Name, key = keyOf(name)): string => `[127.0.0.1]:${hosts[name].port} ${key}\n`;
    const logins = (name: Name): number => hosts[name].logged("Accepted publickey");
    const text = (file: string): string => readFileSync(join(folder, file), "utf8");
    const cluster = (stack = "prod") => parse(text(`Pulumi.${stack}.yaml`)).config["kubeadm-ha:cluster"];
    const files = () => readdirSync(folder).flatMap((file) => (file === "node_modules" ? [] : [[file, text(file)]]));
    const pulumi = (args: string[], input = "") =>
        spawnSync("pulumi", args, { cwd: folder, env: environment, input, encoding: "utf8" });

    /** By default, for one master behind the user's own load balancer. */
    function run(
        options: Partial<InitOptions> = {},
        approves = (): boolean => true,
        password?: string,
    ): Promise<unknown> {
        const all = { master: [at("m1")], endpoint: "api.example.com", stack: "prod", cwd: folder, ...options };
        const say = (words: string): void => {
            said += `${words}\n`;
        };
        return init(all, async () => [environment], {
            say,
            approves: async () => approves(),
            secret: async () => password,
        });
    }

    async function assertRefused(
        options: Partial<InitOptions>,
        words: RegExp,
        approves?: () => boolean,
    ): Promise<void> {
        const before = files();
        await assert.rejects(run(options, approves), words);
        assert.deepEqual(files(), before);
    }

    it("writes a project, selects its stack, and gives the same result again", async () => {
        const options = {
            worker: [at("w1")],
            loadBalancer: [at("Front")],
            endpoint: undefined,
            settings: keys.file("more", "loadBalancer: { port: 8443 }"),
        };
        const before = logins("m1");
        await run(options, () => {
            assert.equal(logins("m1"), before);
            assert.ok(said.includes(fingerprint(parseHostKey(keyOf("m1")) as HostKey)), said);
            return true;
        });
        const entry = (name: Name) => ({
            name,
            host: "127.0.0.1",
            nodeIp: addresses[name],
            ssh: { port: hosts[name].port },
        });
        assert.deepEqual(cluster(), {
            kubernetesVersion: "1.38.0",
            runner: "command",
            ssh: { user: "root", knownHosts: "./known_hosts", privateKeyFile: "~/.ssh/id_ed25519" },
            loadBalancers: [{ name: "front", host: "127.0.0.1", port: 8443, ssh: { port: hosts.Front.port } }],
            masters: [entry("m1")],
            workers: [entry("w1")],
        });
        assert.match(text("Pulumi.prod.yaml"), /^# yaml-language-server: .*\n.*\nconfig:\n(.*\n)+ +# To grow/);
        assert.equal(text("known_hosts"), lineOf("m1") + lineOf("w1") + lineOf("Front"));
        assert.equal(
            text(".gitignore"),
            "node_modules\nkubeconfig\nkey.txt\nplan.json\nsaved.json\nstate.json\nsupport-*.tar.gz\n/bundles\n",
        );
        assert.equal(pulumi(["stack", "--show-name"]).stdout, "prod\n");

        const written = files();
        await run(options, () => assert.fail("asks again"));
        assert.deepEqual(files(), written);
        await assertRefused({ ...options, worker: [] }, /has a cluster already, with other settings \(workers\)/);

        const onlyCi = { ci: "gitlab", master: undefined, endpoint: undefined };
        await assertRefused({ ...onlyCi, stack: "other" }, /no cluster in Pulumi.other.yaml/);
        await run(onlyCi);
        assert.match(text(".gitlab-ci.yml"), /^preview-prod:$/m);
    });

    it("lets masters take pods if there is no worker, but leaves an existing stack its taints", async () => {
        await run();
        assert.deepEqual(cluster().masters[0].taints, []);
        assert.match(said, /There is no worker, so pods run on the masters/);
        assert.doesNotMatch(said, /stay Pending/);
        await run();

        const ofEarlierVersion = text("Pulumi.prod.yaml").replace(", taints: []", "");
        writeFileSync(join(folder, "Pulumi.prod.yaml"), ofEarlierVersion);
        await run();
        assert.equal(text("Pulumi.prod.yaml"), ofEarlierVersion);
        assert.match(said, /stay Pending/);
    });

    it("carries over that the masters of an adopted cluster run pods", async () => {
        keys.file("m1.cluster", discovered({ nodes: [nodeLine("cp1", "master", addresses.m1, { taints: [] })] }));
        await run({ from: at("m1"), master: [] });
        assert.deepEqual(cluster().masters[0].taints, []);
    });

    it("ends with the status of check, and prints the fingerprints with --yes", () => {
        const args = ["init", "--master", at("m1"), "--endpoint", "api.example.com:6443", "--cwd", folder];
        const cli = (...more: string[]) =>
            spawnSync(process.execPath, ["--require=tsx/cjs", "cli/main.ts", ...args, ...more], {
                cwd: projectFolder,
                env: { ...environment, HOME: keys.folder },
                encoding: "utf8",
            });
        const asked = cli();
        assert.match(asked.stderr, /There is no terminal/);
        assert.deepEqual([asked.status, files()], [2, []]);
        const { status, stdout } = cli("--yes");
        assert.match(
            stdout,
            /SHA256:[\s\S]*Created Pulumi.prod.yaml[\s\S]*red {2}m1: .*is a stand-in[\s\S]*Next: mend/,
        );
        assert.equal(status, 2);
    });

    it("logs in nowhere if the fingerprints are declined, a key is not the known one, or a host is off", async () => {
        const before = logins("m1");
        await assertRefused({}, /not approved/, () => false);
        await assertRefused(
            { worker: [`127.0.0.1:${await freePort("127.0.0.1")}`] },
            /127.0.0.1:\d+: connect ECONNREFUSED/,
        );
        keys.file(".ssh/known_hosts", lineOf("m1", keyOf("w1")));
        await assertRefused({}, /~\/.ssh\/known_hosts has a different key/);
        keys.key("other-type", "-t", "ecdsa");
        keys.file(".ssh/known_hosts", lineOf("m1", keys.publicKey("other-type")));
        await assertRefused({}, /~\/.ssh\/known_hosts has a different key/);
        keys.file(".ssh/known_hosts", `@revoked ${lineOf("m1")}`);
        await assertRefused({}, /@revoked/);
        assert.equal(logins("m1"), before);
    });

    it("says what is missing before it writes anything", async () => {
        await assertRefused({ sshKey: keys.key("wrong") }, /root@127.0.0.1: .*authentication.*\nCheck the user/);
        await assertRefused({ kubernetesVersion: "1.37" }, /has no patch version/);
        writeFileSync(join(folder, "index.js"), "mine");
        await assertRefused({}, /index.js is another program/);
        writeFileSync(join(folder, "Pulumi.yaml"), "name: mine");
        await assertRefused({}, /the project mine/);
        rmSync(join(folder, "index.js"));
        rmSync(join(folder, "Pulumi.yaml"));
        delete environment.PULUMI_CONFIG_PASSPHRASE;
        await assertRefused({}, /Set PULUMI_CONFIG_PASSPHRASE/);
        delete environment.PULUMI_BACKEND_URL;
        await assertRefused({}, /pulumi login --local/);
    });

    it("takes its files back if the stack cannot be created", async () => {
        delete environment.PULUMI_CONFIG_PASSPHRASE;
        environment.PULUMI_CONFIG_PASSPHRASE_FILE = keys.path("missing");
        writeFileSync(join(folder, "known_hosts"), "# mine");
        await assertRefused({}, /pulumi stack select .* ended with status[\s\S]*Nothing was written/);
    });

    it("adds to a stack that has only secrets, but refuses one with resources", async () => {
        writeFileSync(join(folder, "Pulumi.yaml"), "name: kubeadm-ha\nruntime: nodejs\n");
        writeFileSync(join(folder, "known_hosts"), "# mine");
        pulumi(["stack", "init", "prod"]);
        pulumi(["config", "set", "--secret", "sshPrivateKey"], keys.text(".ssh/id_ed25519"));
        const before = parse(text("Pulumi.prod.yaml"));
        await run();
        assert.deepEqual(parse(text("Pulumi.prod.yaml")), {
            ...before,
            config: { ...before.config, "kubeadm-ha:cluster": cluster() },
        });
        assert.equal(cluster().ssh.privateKeyFile, undefined);
        assert.equal(text("known_hosts"), `# mine\n${lineOf("m1")}`);

        const state = JSON.parse(pulumi(["stack", "export"]).stdout);
        state.deployment.resources = [
            { urn: "urn:pulumi:prod::kubeadm-ha::pulumi:pulumi:Stack::kubeadm-ha-prod", type: "pulumi:pulumi:Stack" },
        ];
        assert.equal(pulumi(["stack", "import"], JSON.stringify(state)).status, 0);
        rmSync(join(folder, "Pulumi.yaml"));
        rmSync(join(folder, "Pulumi.prod.yaml"));
        await assertRefused({}, /has a stack prod already/);
    });

    it("refuses the stack of another folder, also before that has resources", async () => {
        await run();
        rmSync(join(folder, "Pulumi.prod.yaml"));
        await assertRefused({ master: [at("w1")] }, /has a stack prod already/);
    });

    it("adopts a cluster whose endpoint lies in the default network of services", async () => {
        const configuration = "networking: {serviceSubnet: 172.30.0.0/16, podSubnet: 172.31.0.0/16}";
        keys.file("m1.cluster", discovered({ nodes: [nodeLine("cp1", "master", addresses.m1)], configuration }));
        await run({ from: at("m1"), master: [], endpoint: "10.100.0.10" });
        assert.equal(cluster().endpoint, "10.100.0.10:6443");
    });

    it("approves a bastion of ssh's configuration before the hosts behind it", async () => {
        const sshConfig = keys.file(
            "ssh_config",
            `Host cp\nPort ${hosts.m1.port}\nProxyJump jump\nHost jump\nPort ${hosts.Front.port}\n` +
                `Host *\nHostName 127.0.0.1\nUser root\nIdentityFile ${keys.path(".ssh/id_ed25519")}\nUserKnownHostsFile none\n`,
        );
        const before = logins("Front");
        const loginsAtQuestion: number[] = [];
        await run({ master: ["cp"], sshConfig }, () => loginsAtQuestion.push(logins("Front") - before) > 0);
        assert.deepEqual(loginsAtQuestion, [0, 1]);
        assert.equal(text("known_hosts"), lineOf("Front") + lineOf("m1"));
        assert.deepEqual(cluster().masters, [{ name: "m1", host: "cp", nodeIp: addresses.m1, taints: [] }]);
        assert.equal(cluster().ssh.configFile, "~/ssh_config");
    });

    it("names the plugin if the login needs it, here for one key of the agent", async () => {
        await keys.useAgent(".ssh/id_ed25519");
        try {
            await run({ master: [at("modern")], sshKey: keys.path(".ssh/id_ed25519.pub") });
        } finally {
            delete process.env.SSH_AUTH_SOCK;
        }
        assert.equal(cluster().runner, "plugin");
        assert.equal(parse(text("Pulumi.yaml")).plugins.providers[0].path, "./node_modules/kubeadm-ha/package");
    });

    it("asks for the password of sudo, and keeps it as a secret", async () => {
        const programs = { id: "echo 1000", sudo: "exit 1" };
        for (const [name, script] of Object.entries(programs)) {
            writeFileSync(keys.path(`w1.bin/${name}`), `#!/bin/sh\n${script}\n`, { mode: 0o755 });
        }
        try {
            await assertRefused({ master: [at("w1")] }, /sudo does not work without a password/);
            await run({ master: [at("w1")] }, undefined, "open sesame");
        } finally {
            rmSync(keys.path("w1.bin/id"));
        }
        assert.doesNotMatch(text("Pulumi.prod.yaml") + said, /sesame/);
        assert.equal(pulumi(["config", "get", "sudoPassword"]).stdout, "open sesame\n");
    });

    it("adopts a cluster with the address that each API server announces, unless one master has an obstacle", async () => {
        const nodes = [nodeLine("cp1", "master", addresses.m1), nodeLine("cp2", "master", addresses.w1)];
        keys.file("m1.cluster", discovered({ nodes }));
        const options = { from: at("m1"), master: [at("w1")] };
        keys.file("w1.cluster", "red\tcertificates have expired\trenew them, then run 'pulumi up' again");
        await assertRefused(options, /red {2}cp2: certificates have expired\n.*renew them, then run this again/);
        keys.file("w1.cluster", discovered({ nodes, address: "192.0.2.99" }));
        await run(options);
        assert.deepEqual(cluster().masters, [
            { name: "cp1", host: "127.0.0.1", nodeIp: "192.0.2.11", ssh: { port: hosts.m1.port }, adopt: true },
            { name: "cp2", host: "127.0.0.1", nodeIp: "192.0.2.99", ssh: { port: hosts.w1.port }, adopt: true },
        ]);
    });

    it("writes only a stack file and known_hosts beside the program of a clone", async () => {
        rmSync(join(folder, "node_modules"), { recursive: true });
        for (const file of [".gitignore", "Pulumi.yaml", "package.json", "index.ts"]) {
            writeFileSync(join(folder, file), readFileSync(join(projectFolder, file)));
        }
        symlinkSync(join(projectFolder, "package"), join(folder, "package"));
        await run({ stack: "edge" });
        assert.deepEqual(said.match(/^(Created|Added).*/gm), ["Created Pulumi.edge.yaml", "Created known_hosts"]);
        assert.match(text("Pulumi.edge.yaml"), /\$schema=\.\/config\/stack.schema.json/);
    });
});
