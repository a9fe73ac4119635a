import { strict as assert } from "node:assert";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { addonFiles } from "../support/addonFiles";
import { virtualAddress, withVirtualIp } from "../support/lab/loadBalancers";
import { loseState, recoverAndUp, recoverState, runningOn, withLostState } from "../support/lab/lostState";
import { OidcIssuer } from "../support/lab/oidcIssuer";
import { cluster, describePart } from "../support/lab/parts";

const nodes = ["m1", "m2", "w1"];

describePart("a cluster whose state is lost", {}, () => {
    const hosts = ["lb", "lb2", ...nodes];
    const password = "a password in the stack file";
    let issuer: OidcIssuer;
    let peopleKubeconfig: string;
    let lost: string;
    let running: string[];

    before(async () => {
        await cluster.lab.up(hosts);
        await cluster.keepOnly(nodes);
        issuer = await OidcIssuer.beside(cluster);
        declare({ changed: "before", removed: "before" });
        const virtualIp = { address: virtualAddress(), failover: "relaxed" as const };
        cluster.up({ ...withVirtualIp(), virtualIp, profile: "cis", oidc: [issuer.settings], protect: false });
        cluster.kubectl("create", "secret", "generic", "kept", "--from-literal=word=unmistakable");
        peopleKubeconfig = cluster.stack.output("oidcKubeconfig");
        cluster.readyNodes();
        running = await runningOn(cluster, nodes);
    });
    after(() => issuer?.stop());

    it("is not taken into a stack that has a state", () => {
        const { status, output } = recoverState(cluster.stack);
        assert.equal(status, 1);
        assert.match(output, /The state of the stack shared is not empty/);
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
            assert.doesNotMatch(output, /Maintenance round/);
        });
        const ids = new Set(await onHosts("cat /var/lib/kubeadm-ha/cluster-id/*"));
        assert.deepEqual([ids.size, ids.has(formerId)], [1, false]);
        assert.deepEqual(await runningOn(cluster, nodes), running);
        assert.deepEqual(await onHosts("cat /etc/kubeadm-ha/keepalived.conf", ["lb", "lb2"]), keepalived);
        assert.deepEqual(cluster.stack.plan(), []);
    });

    it("is left alone by the former stack, which removes a worker and is destroyed", async () => {
        withLostState(cluster.stack, lost, () => {
            cluster.upFails({ workers: [] }, /step departures failed: this host belongs to another cluster/);
            const options = ["--run-program", "--yes", "--skip-preview", "--continue-on-error"];
            const { output } = cluster.stack.pulumi(["destroy", ...options]);
            assert.match(output, /m1: now belongs to another cluster, and is left unchanged/);
        });
        await cluster.consistsOf(["m1", "m2"], ["w1"]);
        assert.deepEqual(await runningOn(cluster, nodes), running);
    });

    it("gets a master that reads the old Secrets, and takes changes of add-ons and labels", async () => {
        await cluster.add("m3");
        declare({ changed: "after" });
        cluster.up();
        await cluster.hasItsHosts();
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

    it("still accepts people's kubeconfig", () => {
        const word = issuer.kubectl(peopleKubeconfig, "alice", "get", "secret/kept", "--output=jsonpath={.data.word}");
        assert.equal(word, btoa("unmistakable"));
    });

    it("removes the add-ons that it has taken over", () => {
        cluster.secrets = {};
        cluster.up({ addons: undefined });
        assert.equal(cluster.kubectl("get", "configmap/words", "--ignore-not-found"), "");
    });

    /** @param words the labels of an add-on and of the worker, and a value of a chart */
    function declare(words: Record<string, string>): void {
        const { stack } = cluster;
        const manifest = join(stack.folder, "words.yaml");
        writeFileSync(
            manifest,
            JSON.stringify({ apiVersion: "v1", kind: "ConfigMap", metadata: { name: "words", labels: words } }),
        );
        const { greeting, kinds, sample } = addonFiles(stack.folder);
        cluster.secrets = { "cluster.addons[0].values.passwords[0]": password };
        cluster.change({
            ...cluster.hostsWith({ w1: { labels: words } }),
            addons: [{ ...greeting, values: { words: words.changed } }, kinds, sample, { name: "words", manifest }],
        });
    }

    function onHosts(command: string, names = hosts): Promise<string[]> {
        return Promise.all(names.map(async (name) => (await cluster.lab.ssh(name, command)).stdout));
    }
});
