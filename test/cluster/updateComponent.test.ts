import { strict as assert } from "node:assert";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { usePackage } from "../support/engine/projects";
import { cluster, describePart } from "../support/lab/parts";
import { assertSecretIsReadable, createSecret, keysInUse } from "../support/lab/secretsAtRest";

const program = `
const { Config } = require("@pulumi/pulumi");
const { KubeadmCluster } = require("kubeadm-ha");

exports.kubeconfig = new KubeadmCluster("prod", new Config().requireObject("cluster")).kubeconfig;
`;

/** The last release whose component had neither encryption, an audit log nor protection by default. */
const needs = { createdBy: "0d10a73e", creates: true, hosts: ["m1", "m2", "m3", "w1"] };

describePart("update of a component without optional settings", needs, () => {
    const nodes = () => cluster.kubectl("get", "nodes", "--output=jsonpath={.items[*].metadata.uid}");
    let before: string;

    it("begins with Secrets in plain text", async () => {
        writeFileSync(join(cluster.stack.folder, "index.js"), program);
        cluster.up({ protect: undefined });
        await cluster.hasItsHosts();
        createSecret(cluster, "earlier");
        assert.deepEqual(await keysInUse(cluster), ["none"]);
        before = nodes();
    });

    it("encrypts them in two runs, with the same Nodes, and no failed request or lost write", async () => {
        usePackage(cluster.stack.folder);
        await cluster.underWrites(() => {
            assert.match(cluster.up(), /No host joins or leaves.*run 'pulumi up' again/s);
            assert.match(cluster.up(), /All Secrets are encrypted in this run/);
        });
        assert.deepEqual(await keysInUse(cluster), ["key1"]);
        assertSecretIsReadable(cluster, "earlier");
        assert.equal(nodes(), before);
        await cluster.isSettled();
    });

    it("logs requests, and refuses a destroy", async () => {
        const { stdout } = await cluster.lab.ssh("m2", "grep -c secrets /var/log/kubernetes/audit/audit.log");
        assert.ok(Number(stdout) > 0);
        assert.throws(() => cluster.stack.destroyOrThrow(), /would delete a protected cluster/);
        await cluster.isSettled();
    });

    it("does not offer the snapshot of a member that is cut off from the others", async () => {
        const rules = (verb: string) =>
            ["INPUT", "OUTPUT"].map((chain) => `iptables --${verb} ${chain} -p tcp --dport 2380 -j DROP`).join("; ");
        await cluster.lab.ssh("m1", rules("insert"));
        try {
            const server = `--server=https://${cluster.addressOf("m2")}:6443`;
            await cluster.lab.ssh("m2", "sleep 5; until curl -skf https://127.0.0.1:6443/readyz; do sleep 1; done");
            cluster.kubectl(server, "create", "secret", "generic", "later");
            const { status, stdout, stderr } = cluster.stack.command("snapshot", "--json");
            assert.notEqual(status, 0, stderr);
            assert.match(JSON.parse(stdout)[0].snapshots[0].host, /^m[23]$/);
        } finally {
            await cluster.lab.ssh("m1", rules("delete"));
        }
        await cluster.lab.ssh("m1", "until curl -skf https://127.0.0.1:6443/readyz; do sleep 1; done");
        await cluster.hasItsHosts();
    });

    it("can restore a snapshot as soon as its CAs are rotated", () => {
        for (const pki of [{ rotate: "trust" }, { rotate: "sign" }, { generation: 2 }]) {
            cluster.up({ pki });
        }
        const { status, output } = cluster.stack.testRestore();
        assert.equal(status, 0, output);
    });
});
