import { strict as assert } from "node:assert";
import { statSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { SteadyClient } from "../support/clients/steadyClient";
import { eventually, masters, ServingCluster } from "../support/lab/servingCluster";

describe("a team's cluster that is left alone @long", function () {
    this.timeout(1_800_000);

    let cluster: ServingCluster;
    const onAll = (work: (master: string) => Promise<unknown>) => Promise.all(masters.map(work));

    before(async () => {
        cluster = new ServingCluster("alone");
        await cluster.create();
        await cluster.serveHello();
    });
    afterEach(function () {
        if (this.currentTest.isFailed()) {
            // mocha's own report comes only after the last test.
            console.log(this.currentTest.err?.message.slice(-4000));
        }
    });
    after(() => cluster?.remove());

    it("gives a login its namespace and nothing else, until its removal or its date", async () => {
        const deploy = { name: "deploy", role: "edit", namespaces: ["shop"], until: "2035-06-30" };
        const containers = () => onAll(async (master) => (await cluster.lab.ssh(master, "crictl ps --quiet")).stdout);
        const before = await containers();
        cluster.up({ users: [deploy, { name: "on-call", role: "view" }] });
        const [first, onCall] = ["deploy", "on-call"].map(loginOf);
        first("--namespace=shop", "create", "configmap", "mine");
        assert.throws(() => first("--namespace=hello", "get", "pods"), /User "deploy" cannot list/);
        assert.throws(() => first("get", "nodes"), /Forbidden/);
        assert.match(onCall("--namespace=hello", "get", "pods"), /hello-/);
        assert.throws(() => onCall("--namespace=shop", "delete", "configmap", "mine"), /Forbidden/);
        const logs = await onAll(async (master) => {
            const search = `grep -rh '"username":"deploy"' /var/log/kubernetes || true`;
            return (await cluster.lab.ssh(master, search)).stdout;
        });
        assert.match(logs.join(), /"name":"mine"/);

        const readsShop = (login) => login("--namespace=shop", "get", "configmap", "mine");
        cluster.upFails({ users: [{ name: "on-call", role: "veiw" }] }, /has no ClusterRole veiw/);
        assert.throws(() => readsShop(first), /Forbidden/);
        readsShop(onCall);
        assert.equal(cluster.stack.command("kubeconfig", "deploy").status, 1);
        cluster.up({ users: [{ name: "on-call", role: "view", namespaces: ["shop"] }] });
        readsShop(onCall);
        assert.throws(() => onCall("--namespace=hello", "get", "pods"), /Forbidden/);

        const end = Date.now() + 90_000;
        cluster.up({ users: [deploy, { name: "on-call", role: "view", until: new Date(end).toISOString() }] });
        assert.throws(() => readsShop(first), /Forbidden/);
        assert.throws(() => readsShop(onCall), /Forbidden/);
        const [second, brief] = ["deploy", "on-call"].map(loginOf);
        [second, brief].forEach(readsShop);
        assert.deepEqual(await containers(), before);
        await sleep(end + 2000 - Date.now());
        assert.throws(() => readsShop(brief), /logged in|Unauthorized/);
        assert.deepEqual(cluster.stack.plan(), []);
    });

    it("reports a failed renewal in status, and as an Event", async () => {
        await age("m1", "2000h");
        const key = "/etc/kubernetes/pki/front-proxy-ca.key";
        await cluster.lab.ssh("m1", `mv ${key} /root/key; systemctl start kubeadm-ha-renewal; mv /root/key ${key}`);
        const { status, output } = cluster.stack.status();
        assert.equal(status, 2, output);
        assert.match(output, /could not be renewed: \S+front-proxy-ca.key is missing/);
        const events = cluster.kubectl("get", "events", "--field-selector=reason=CertificateRenewalFailed");
        assert.match(events, /Warning .* node\/m1 .*is missing/);
    });

    it("renews in the last third, one master at a time, and leaves nothing for a run", async () => {
        await onAll((master) => age(master, "2000h"));
        await cluster.underWrites(() => onAll((one) => cluster.lab.ssh(one, "systemctl start kubeadm-ha-renewal")));
        const turns = await onAll(async (master) => {
            assert.ok((await endOf(master)) > Date.now() + 8700 * 3_600_000, master);
            const words = ["renews its certificates", "has certificates until"];
            return Promise.all(words.map((one) => cluster.timeOf(master, "renew", one)));
        });
        const times = turns.sort((one, other) => one[0] - other[0]).flat();
        assert.deepEqual(times, times.toSorted());
        assert.doesNotMatch(cluster.stack.status().output, /renew|not by pulumi up|certificate expires/);
        assert.deepEqual(cluster.stack.plan(), []);
    });

    it("loses no request when each machine is rebooted by hand", async () => {
        const client = new SteadyClient(
            `http://${cluster.settings.virtualIp.address}/`,
            cluster.file("requests.jsonl"),
        );
        const began = Date.now();
        try {
            for (const master of masters) {
                const bootId = () => cluster.kubectl("get", "node", master, "-o=jsonpath={.status.nodeInfo.bootID}");
                const before = bootId();
                await cluster.lab.ssh(master, "systemctl reboot", { check: false });
                await eventually(() => assert.notEqual(bootId(), before));
                await isBack(master);
            }
            const requests = client.requestsSince(began);
            const failed = requests.filter(({ failure }) => failure);
            console.log(`      (${failed.length} of ${requests.length} requests have failed)`);
            assert.ok(requests.length > (15 * (Date.now() - began)) / 1000, "the client was too slow");
            assert.equal(failed.map((one) => `${new Date(one.began).toISOString()} ${one.failure}`).join("\n"), "");
        } finally {
            await client.stop();
        }
    });

    it("passes two expiries without a run, and a master that is off during the second returns", async () => {
        cluster.up(cluster.kubeadmWith({ clusterConfiguration: { certificateValidityPeriod: "10m" } }));
        const passExpiry = async (): Promise<unknown> =>
            sleep(Math.max(...(await Promise.all(cluster.hostsOn().map(endOf)))) + 5000 - Date.now());
        await onAll((master) => age(master, "210s"));
        await cluster.underWrites(passExpiry);
        const endOfM3 = await endOf("m3");
        await cluster.lab.stop("m3");
        await cluster.underWrites(async () => {
            await passExpiry();
            await sleep(Math.max(0, endOfM3 + 5000 - Date.now()));
            await cluster.lab.start("m3");
            await isBack("m3");
        });
        assert.deepEqual(cluster.readyNodes(), masters);
        assert.deepEqual(await cluster.etcdMembers("m3"), ["m1 started", "m2 started", "m3 started"]);
        assert.match((await cluster.lab.ssh("m3", "cat /var/log/kubeadm-ha/renew.log")).stdout, /has expired/);
    });

    /** Runs kubectl with a copy of the file that the command has written. */
    function loginOf(name: string) {
        const { status, stdout, stderr } = cluster.stack.command("kubeconfig", name);
        assert.equal(status, 0, stderr);
        assert.equal(statSync(stdout.trim()).mode & 0o777, 0o600);
        const copy = cluster.run(`copy=$(mktemp -p "$PWD") && cp ${stdout.trim()} $copy && echo $copy`).trim();
        return (...args) => cluster.kubectl(`--kubeconfig=${copy}`, ...args);
    }

    /** Replaces a master's certificates by ones that have only this time left, as if the last run were long ago. */
    function age(master: string, left: string) {
        const edit = `/^certificateValidityPeriod/d; /^kind: ClusterConfiguration/a certificateValidityPeriod: ${left}`;
        const renew =
            "kubeadm certs renew all --config /root/aged.yaml && touch -d yesterday /var/log/kubeadm-ha/*.log";
        return cluster.lab.ssh(master, `sed '${edit}' /etc/kubeadm-ha/kubeadm.yaml >/root/aged.yaml && ${renew}`);
    }

    async function endOf(master: string): Promise<number> {
        const { stdout } = await cluster.lab.ssh(
            master,
            "openssl x509 -in /etc/kubernetes/pki/apiserver.crt -noout -enddate",
        );
        return Date.parse(stdout.split("=")[1]);
    }

    /** What a careful person waits for before the next reboot. */
    function isBack(master: string): Promise<void> {
        const address = cluster.addressOf(master);
        return eventually(async () => {
            cluster.kubectl(`--server=https://${address}:6443`, "--request-timeout=5s", "get", "--raw=/readyz");
            assert.equal(cluster.kubectl("get", "node", master, "--output=jsonpath={.spec.unschedulable}"), "");
            assert.ok((await fetch(`http://${address}:30080/`, { signal: AbortSignal.timeout(2000) })).ok);
            cluster.kubectl("--namespace=hello", "rollout", "status", "deployment/hello", "--timeout=10s");
        });
    }
});
