import { strict as assert } from "node:assert";
import { join } from "node:path";
import { type Request, SteadyClient } from "../support/clients/steadyClient";
import { eventually, masters, ServingCluster } from "../support/lab/servingCluster";
import { atVersion, to } from "../support/lab/upgradeCluster";

const exclusion = "node.kubernetes.io/exclude-from-external-load-balancers";

/** No test needs an earlier one, so --grep can choose among them. */
describe("three machines that serve an application @long", function () {
    this.timeout(1_200_000);

    let cluster: ServingCluster;
    let answer: string;
    /** To port 80, and to the application's own NodePort. */
    let throughTraefik: SteadyClient;
    let direct: SteadyClient;
    const file = (name: string) => join(cluster.stack.folder, name);

    before(async () => {
        cluster = new ServingCluster("three");
        await cluster.create();
        // The page's second `forward` includes its first.
        answer = await cluster.serveHello(cluster.settingsBelow("When a machine fails"));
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
            await cluster.provideImages("w1");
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
});
