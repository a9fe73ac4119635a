import { strict as assert } from "node:assert";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { addonFiles } from "../support/addonFiles";
import { loseState, recoverAndUp, recoverState, runningOn, withLostState } from "../support/lab/lostState";
import { from, to, UpgradeCluster } from "../support/lab/upgradeCluster";

describe("a cluster whose state is lost @long", function () {
    this.timeout(1_200_000);
    this.bail(true);

    const nodes = ["m1", "m2", "w1"];
    const hosts = ["lb", "lb2", ...nodes];
    const password = "a password in the stack file";
    let cluster: UpgradeCluster;
    let lost: string;
    let running: string[];

    before(async () => {
        cluster = new UpgradeCluster("loststate");
        cluster.masters = ["m1", "m2"];
        await cluster.lab.up([...hosts, "m3"]);
        declare(from, { changed: "before", removed: "before" });
        cluster.stack.upOrThrow();
        cluster.kubectl("create", "secret", "generic", "kept", "--from-literal=word=unmistakable");
        cluster.readyNodes();
        running = await runningOn(cluster, nodes);
    });
    after(() => cluster?.remove());

    it("is not taken into a stack that has a state", () => {
        const { status, output } = recoverState(cluster.stack);
        assert.equal(status, 1);
        assert.match(output, /The state of the stack loststate is not empty/);
    });

    it("is taken into an empty stack, also after an interruption; nothing restarts, and no request fails", async () => {
        const [formerId] = await onHosts("cat /var/lib/kubeadm-ha/cluster-id/*");
        const keepalived = await onHosts("cat /etc/kubeadm-ha/keepalived.conf", ["lb", "lb2"]);
        await cluster.underWrites(async () => {
            lost = loseState(cluster.stack);
            await cluster.lab.ssh("w1", "mkdir /var/lib/kubeadm-ha/cluster-id/node.tmp");
            assert.match(recoverState(cluster.stack).output, /may still belong to the former stack:\n- w1: /);
            await cluster.lab.ssh("w1", "rmdir /var/lib/kubeadm-ha/cluster-id/node.tmp");
            assert.match(cluster.stack.planAsDiff(), /No host joins or leaves/);
            const output = recoverAndUp(cluster.stack);
            assert.match(output, /refuse the former stack from then on: w1\n/);
            assert.doesNotMatch(
                [output, ...cluster.stack.stateFiles().map((file) => readFileSync(file, "utf8"))].join(),
                new RegExp(`PRIVATE KEY|${password}`),
            );
        });
        const ids = new Set(await onHosts("cat /var/lib/kubeadm-ha/cluster-id/*"));
        assert.deepEqual([ids.size, ids.has(formerId)], [1, false]);
        assert.deepEqual(await runningOn(cluster, nodes), running);
        assert.deepEqual(await onHosts("cat /etc/kubeadm-ha/keepalived.conf", ["lb", "lb2"]), keepalived);
        assert.deepEqual(cluster.stack.plan(), []);
    });

    it("is left alone by the former stack, which removes a worker and is destroyed", async () => {
        withLostState(cluster.stack, lost, () => {
            declare(from, { changed: "before", removed: "before" }, []);
            assert.match(cluster.stack.up().output, /step departures failed: this host belongs to another cluster/);
            const { output } = cluster.stack.pulumi(["destroy", "--yes", "--skip-preview", "--continue-on-error"]);
            assert.match(output, /m1: now belongs to another cluster, and is left unchanged/);
        });
        await cluster.consistsOf(["m1", "m2"], ["w1"]);
        assert.deepEqual(await runningOn(cluster, nodes), running);
    });

    it("gets a master that reads the old Secrets, and takes changes of add-ons and labels", async () => {
        cluster.masters.push("m3");
        declare(from, { changed: "after" });
        cluster.stack.upOrThrow();
        await cluster.consistsOf(cluster.masters, ["w1"]);
        const get = (object: string, path: string, ...more: string[]) =>
            cluster.kubectl("get", object, `--output=jsonpath={${path}}`, ...more);
        const onNewMaster = `--server=https://${cluster.lab.host("m3").address}:6443`;
        assert.equal(atob(get("secret/kept", ".data.word", onNewMaster)), "unmistakable");
        assert.equal(get("configmap/words", ".metadata.labels"), '{"changed":"after"}');
        assert.deepEqual(
            [get("node/w1", ".metadata.labels.changed"), get("node/w1", ".metadata.labels.removed")],
            ["after", ""],
        );
        const greeting = ["words", "password"].map((key) =>
            atob(get("secret/greeting", `.data.${key}`, "--namespace=greeting")),
        );
        assert.deepEqual(greeting, ["after", password]);
    });

    it("is upgraded without failed requests", async () => {
        declare(to, { changed: "after" });
        await cluster.underWrites(() => cluster.stack.upOrThrow());
        await cluster.isUpgraded();
        assert.deepEqual(cluster.stack.plan(), []);
    });

    /** @param words the labels of an add-on and of the worker, and a value of a chart */
    function declare(version: string, words: Record<string, string>, workers = ["w1"]): void {
        const { lab, stack, masters } = cluster;
        const manifest = join(stack.folder, "words.yaml");
        writeFileSync(
            manifest,
            JSON.stringify({ apiVersion: "v1", kind: "ConfigMap", metadata: { name: "words", labels: words } }),
        );
        const { greeting, kinds, sample } = addonFiles(stack.folder);
        stack.configure({
            cluster: cluster.config(masters, [], {
                kubernetesVersion: version,
                packages: { source: "bundle", url: `file:///media/kubeadm-ha/${version}` },
                profile: "cis",
                workers: workers.map((name) => ({ name, host: lab.host(name).address, labels: words })),
                loadBalancer: undefined,
                loadBalancers: ["lb", "lb2"].map((name) => ({ name, host: lab.host(name).address })),
                virtualIp: { address: lab.host("lb").address.replace(/\d+$/, "100"), failover: "relaxed" },
                addons: [{ ...greeting, values: { words: words.changed } }, kinds, sample, { name: "words", manifest }],
            }),
            secrets: { "cluster.addons[0].values.passwords[0]": password },
        });
    }

    function onHosts(command: string, names = hosts): Promise<string[]> {
        return Promise.all(names.map(async (name) => (await cluster.lab.ssh(name, command)).stdout));
    }
});
