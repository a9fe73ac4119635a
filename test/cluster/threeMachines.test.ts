import { strict as assert } from "node:assert";
import { spawnSync } from "node:child_process";
import { copyFileSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { parse, stringify } from "yaml";
import { merge } from "../../config/defaults/merge";
import { hostArchitecture } from "../../toolchain/kubernetes/architecture";
import { composeImage, layerOf, writeImageArchive } from "../../toolchain/kubernetes/ociImage";
import { fileEntry } from "../../toolchain/kubernetes/tar";
import { pieceFolder } from "../../toolchain/locate";
import { traefik } from "../../toolchain/traefik";
import { type Request, SteadyClient } from "../support/clients/steadyClient";
import { codeBelow } from "../support/docs";
import { importImages } from "../support/lab/addonImages";
import { testImage } from "../support/lab/testImage";
import { atVersion, from, to } from "../support/lab/upgradeCluster";
import { UserCluster } from "../support/lab/userCluster";

const page = "docs/serve-an-application.md";
const masters = ["m1", "m2", "m3"];
const traefikImage = `docker.io/library/traefik:v${traefik.version}`;
const exclusion = "node.kubernetes.io/exclude-from-external-load-balancers";

/** No test needs an earlier one, so --grep can choose among them. */
describe("three machines that serve an application @long", function () {
    this.timeout(1_200_000);

    let cluster: UserCluster;
    let answer: string;
    /** To port 80, and to the application's own NodePort. */
    let throughTraefik: SteadyClient;
    let direct: SteadyClient;
    const file = (name: string) => join(cluster.stack.folder, name);

    before(async () => {
        cluster = new UserCluster("three");
        await cluster.lab.up(masters);
        createCluster();
        await installApplication();
        const address = cluster.settings.virtualIp.address;
        throughTraefik = new SteadyClient(`http://${address}/`, file("traefik.jsonl"));
        direct = new SteadyClient(`http://${address}:8080/`, file("direct.jsonl"));
    });
    beforeEach(bothReplicasAnswer);
    afterEach(function () {
        if (this.currentTest.isFailed()) {
            // mocha's own report comes only after the last test.
            console.log(this.currentTest.err?.message.slice(-4000));
        }
    });
    after(async () => {
        await Promise.all([throughTraefik?.stop(), direct?.stop()]);
        await cluster?.remove();
    });

    it("answer after the commands of the page, and are open to other load balancers", () => {
        assert.match(answer, /Hello from hello-/);
        assert.equal(cluster.kubectl("get", "nodes", `--selector=${exclusion}`, "--output=name"), "");
        assert.deepEqual(cluster.stack.plan(), []);
    });

    it("lose no request in an upgrade", async () => {
        await losesNoRequest(() => up(atVersion(to)));
        assert.deepEqual(cluster.kubeletVersions(), [`v${to}`]);
    });

    it("lose no request in a patch round with reboots", async () => {
        const began = Date.now();
        await losesNoRequest(() => up({ maintenance: { generation: 1, packages: "none", reboot: "always" } }));
        const rebooted = cluster.lab.status().filter(({ uptime }) => uptime * 1000 < Date.now() - began);
        assert.deepEqual(rebooted.map(({ name }) => name).sort(), masters);
    });

    it("lose no request while a worker joins and leaves", async () => {
        await losesNoRequest(async () => {
            await cluster.add("w1");
            up({});
            await provideImages("w1");
            await traefikAnswersOn("w1");
        });
        // The scheduler prefers the empty node. So the worker is a backend of both ports, and has a replica to lose.
        cluster.kubectl("--namespace=hello", "delete", "pod", replicas()[0].name);
        await bothReplicasAnswer();
        assert.ok(replicas().some(({ node }) => node === "w1"));
        await losesNoRequest(() => up(cluster.hostsWith({ w1: null })));
        assert.deepEqual(cluster.readyNodes(), masters);
    });

    // The address stays where it is until that machine fails, so at least one of these moves it.
    for (const name of masters) {
        it(`take new connections within 5 seconds after ${name} has lost power`, async () => {
            const hasReplica = replicas().some(({ node }) => node === name);
            const { stdout } = await cluster.lab.ssh(
                name,
                `ip -o address show to ${cluster.settings.virtualIp.address}`,
            );
            const began = Date.now();
            await cluster.lab.crash(name);
            try {
                await untilAnswered(began + 10_000, 1);
                const [ofTraefik, ofDirect] = [throughTraefik, direct].map((one) => outageOf(one, began));
                console.log(
                    `      (${name} had ${stdout ? "the" : "no"} address and ${hasReplica ? "a" : "no"} replica. ` +
                        `Through Traefik: ${ofTraefik.words}. Directly: ${ofDirect.words})`,
                );
                assert.ok(Math.max(ofTraefik.gap, ofDirect.gap) <= 5000, "new connections have failed for too long");
                assert.ok(ofDirect.lastFailure <= 5000, "the direct port has kept using the failed machine");
                assert.ok(hasReplica || ofTraefik.lastFailure <= 5000, "port 80 has kept using the failed machine");
            } finally {
                await cluster.lab.start(name);
                // After a short outage, the Node and its pods still have their former status.
                await traefikAnswersOn(name);
                const own = `--server=https://${cluster.addressOf(name)}:6443`;
                await eventually(() => cluster.kubectl(own, "--request-timeout=5s", "get", "--raw=/readyz"));
            }
        });
    }

    it("stay open to other load balancers when repair creates a Node again", () => {
        cluster.kubectl("delete", "node", "m2");
        const { stdout, stderr } = cluster.stack.command("repair", "m2", "--yes");
        assert.deepEqual(cluster.readyNodes(), masters, stdout + stderr);
        assert.equal(
            cluster.kubectl("get", "nodes", "--selector=!node-role.kubernetes.io/control-plane", "-o=name"),
            "",
        );
        assert.equal(cluster.kubectl("get", "nodes", `--selector=${exclusion}`, "--output=name"), "");
    });

    function createCluster(): void {
        const { ssh, packages: _, containerd, kubeadm, network } = cluster.config([], []);
        // By default, each host measures all its containers once a second.
        const plugins = { "io.containerd.cri.v1.runtime": { stats_collect_period: "10s" } };
        const settings = { ...atVersion(from), kubeadm, network, containerd: merge(containerd, { plugins }) };
        writeFileSync(file("lab.yaml"), stringify(settings));
        rmSync(file("Pulumi.yaml"));
        rmSync(file("index.js"));
        const flags = `--stack ${cluster.stack.name} --ssh-key ${ssh.privateKeyFile} --settings lab.yaml --yes`;
        // Lab hosts get warnings, such as for a slow disk.
        const said = run(
            codeBelow(page, "Create the cluster", "sh")[0].replace(/^npx .*/, `$& ${flags} || [ $? = 1 ]`),
        );
        assert.match(said, /There is no worker, so pods run on the masters/);
        copyFileSync(ssh.knownHosts as string, file("known_hosts")); // for the worker
        cluster.change(cluster.writtenSettings());
    }

    async function installApplication(): Promise<void> {
        const heading = "Install Traefik and the application";
        const [copy, apply] = codeBelow(page, heading, "sh");
        run(copy);
        // Lab hosts reach no registry.
        for (const manifest of ["traefik.yaml", "hello.yaml"].map(file)) {
            writeFileSync(manifest, readFileSync(manifest, "utf8").replace("IfNotPresent", "Never"));
        }
        // conda-forge's build uses no library, but is position-independent, and so needs the loader that it names.
        const program = join(pieceFolder("traefik"), "bin/traefik");
        const [loader] = /\/lib\w*\/ld-linux[\w.-]+/.exec(readFileSync(program).toString("latin1", 0, 8192));
        const files = [fileEntry("traefik", program, 0o755), fileEntry(loader.slice(1), loader, 0o755)];
        const image = composeImage({
            name: traefikImage,
            architecture: hostArchitecture(),
            created: "2026-01-01T00:00:00Z",
            config: { Entrypoint: ["/traefik"] },
            layers: [await layerOf(files)],
        });
        await writeImageArchive(file("images.tar"), [image]);
        for (const name of masters) {
            await provideImages(name);
        }
        // The page's second `forward` includes its first.
        for (const settings of codeBelow(page, heading, "yaml")) {
            cluster.change(parse(settings));
        }
        answer = run(apply);
    }

    /** The image of the tests has BusyBox, too. */
    async function provideImages(node: string): Promise<void> {
        const [, busybox] = /image: (\S+)/.exec(readFileSync(file("hello.yaml"), "utf8"));
        await cluster.lab.ssh(node, `ctr --namespace k8s.io images tag ${testImage} ${busybox}`);
        await importImages(cluster.lab, node, cluster.stack.folder, [traefikImage, busybox]);
    }

    /** Runs commands of the page for the lab's hosts, and returns what they print. */
    function run(commands: string): string {
        const script = commands
            .replaceAll("ops@", "lab@")
            .replaceAll("192.0.2", cluster.lab.subnet)
            .replace("pulumi up", "pulumi up --yes --skip-preview");
        const { status, stdout } = spawnSync("bash", ["--norc", "-ec", `exec 2>&1\n${script}`], {
            cwd: cluster.stack.folder,
            env: { ...cluster.stack.environment(), npm_config_offline: "true", no_proxy: "*" },
            encoding: "utf8",
            maxBuffer: 1 << 26,
        });
        assert.equal(status, 0, `${script}\n${stdout}`);
        return stdout;
    }

    function up(changes: object): void {
        assert.doesNotMatch(cluster.up(changes), /in vain|It goes on/);
    }

    function replicas(): { name: string; node: string }[] {
        const { items } = JSON.parse(cluster.kubectl("--namespace=hello", "get", "pods", "--output=json"));
        return items.map(({ metadata, spec }) => ({ name: metadata.name, node: spec.nodeName }));
    }

    async function losesNoRequest(change: () => unknown): Promise<void> {
        const began = Date.now();
        await change();
        const seconds = (Date.now() - began) / 1000;
        await bothReplicasAnswer();
        const failures = [throughTraefik, direct].flatMap((client) => {
            const requests = client.requestsSince(began);
            const failed = requests.filter(({ failure }) => failure);
            console.log(`      (${client.url}: ${failed.length} of ${requests.length} requests have failed)`);
            assert.ok(requests.length > 15 * seconds, "the client was too slow");
            return failed.map((one) => `${new Date(one.began).toISOString()} ${client.url}: ${one.failure}`);
        });
        assert.equal(failures.length, 0, failures.sort().slice(0, 40).join("\n"));
    }

    /** In milliseconds: the longest time without a new connection, and when the last request that failed has begun. */
    function outageOf(client: SteadyClient, since: number) {
        const requests = client.requestsSince(since);
        const times = [since, ...requests.flatMap(({ connected }) => connected ?? [])].sort(
            (one, other) => one - other,
        );
        const gap = Math.max(...times.slice(1).map((time, index) => time - times[index]));
        const failed = requests.filter(({ failure }) => failure);
        const lastFailure = (failed.at(-1)?.began ?? since) - since;
        const words = `no new connection for ${gap} ms, ${failed.length} failed requests within ${lastFailure} ms`;
        return { gap, lastFailure, words };
    }

    function bothReplicasAnswer(): Promise<void> {
        return untilAnswered(Date.now(), 2);
    }

    /** Waits until each client's last 60 requests since then have succeeded, and have reached at least so many replicas. */
    function untilAnswered(since: number, least: number): Promise<void> {
        return eventually(() => {
            for (const client of [throughTraefik, direct]) {
                const last: Request[] = client.requestsSince(since).slice(-60);
                const outcomes = [...new Set(last.map(({ body, failure }) => body ?? failure))];
                const isSteady = last.length === 60 && last.every(({ body }) => body) && outcomes.length >= least;
                assert.ok(isSteady, `${client.url} gives: ${outcomes.join("; ")}`);
            }
        });
    }

    function traefikAnswersOn(node: string): Promise<void> {
        const url = `http://${cluster.addressOf(node)}:30080/`;
        return eventually(async () => assert.ok((await fetch(url, { signal: AbortSignal.timeout(2000) })).ok, url));
    }

    async function eventually(check: () => unknown): Promise<void> {
        for (const end = Date.now() + 240_000; ; await sleep(1000)) {
            try {
                return void (await check());
            } catch (error) {
                if (Date.now() > end) {
                    throw error;
                }
            }
        }
    }
});
