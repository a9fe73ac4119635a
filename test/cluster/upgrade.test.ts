import { strict as assert } from "node:assert";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { readPlan } from "../../cli/checkPlan/plan";
import { merge } from "../../config/defaults/merge";
import { underServiceClients } from "../support/clients/serviceClient";
import { ownAuditLog } from "../support/configs/auditLog";
import { withServingCertificates } from "../support/configs/servingCertificates";
import { runGuarded, watchingAvailable } from "../support/lab/guardedDeployment";
import { cluster, describePart } from "../support/lab/parts";
import { takesTurns } from "../support/lab/takesTurns";
import { atVersion, from, to } from "../support/lab/upgradeCluster";

const local = { extraArgs: [{ name: "snapshot-count", value: "5000" }], peerCertSANs: ["member.example.com"] };
const ofEtcd = { clusterConfiguration: { etcd: { local } } };

const needs = { application: true, hosts: ["m1", "m2", "m3", "w1", "w2"], version: from };

describePart("upgrade of three masters and two workers", needs, () => {
    const nodes = () => [...cluster.masters, ...cluster.workers];
    const gateCalls = () => join(cluster.stack.folder, "calls");

    it("lists the nodes to upgrade in the plan", () => {
        cluster.change(atVersion(to));
        const upgraded = readPlan(cluster.stack.planFile()).resources.filter(
            ({ name, changed }) => name.endsWith("-node") && changed.includes("command"),
        );
        assert.deepEqual(
            upgraded.map(({ name }) => name).sort(),
            nodes().map((host) => `shared-${host}-node`),
        );
    });

    it("upgrades the cluster with new settings and an interruption, without failed requests, and respects disruption budgets", async () => {
        runGuarded(cluster);
        cluster.change({
            audit: "none",
            kubeadm: [ownAuditLog("None"), ofEtcd].reduce(merge, cluster.settings.kubeadm),
            upgrade: { before: `echo before >>${gateCalls()}`, after: `echo "$NODE" >>${gateCalls()}` },
        });
        cluster.change(withServingCertificates(cluster.settings));
        const up = () =>
            cluster.underClients(async () => {
                await cluster.upCutOff("w1", "maintain", "drains the node");
                cluster.up();
            });
        const available = await watchingAvailable(cluster, () => underServiceClients(cluster, "w1", up));
        assert.ok(Math.min(...available) >= 3, `available: ${available.join(" ")}`);
        cluster.kubectl("delete", "deployment,poddisruptionbudget", "guarded");
        await cluster.isUpgraded();
        cluster.application.isIntact();
        for (const master of cluster.masters) {
            await cluster.lab.ssh(
                master,
                "pgrep --full '^kube-apiserver .*own-policy' && pgrep --full '^etcd .*count=5000'",
            );
        }
    });

    it("runs the user's commands before the first node and after each node", () =>
        assert.deepEqual(readFileSync(gateCalls(), "utf8").trim().split("\n"), ["before", ...nodes()]));

    it("saves an etcd snapshot on the first master, readable only by root", async () => {
        assert.equal(await cluster.snapshotsOn("m1"), `600 before-${to}.db`);
        assert.equal(await cluster.snapshotsOn("m2"), "");
    });

    it("ends with a snapshot that can be restored", () => {
        const { status, output } = cluster.stack.testRestore();
        assert.equal(status, 0, output);
    });

    it("upgrades one node at a time: masters first, then workers", () => takesTurns(cluster, "maintain", nodes()));

    it("plans no changes after the upgrade", () => assert.deepEqual(cluster.stack.plan(), []));

    it("pins only the new version's images, and deletes kubeadm's backups", async () => {
        for (const host of nodes()) {
            const { stdout } = await cluster.lab.ssh(
                host,
                "ctr --namespace k8s.io images ls --quiet 'labels.\"io.cri-containerd.pinned\"==pinned'; ls -A /etc/kubernetes/tmp || true",
            );
            assert.match(stdout, new RegExp(`/kube-proxy:v${to}$`, "m"));
            assert.doesNotMatch(stdout, new RegExp(`:v${from}$`, "m"));
            assert.doesNotMatch(stdout, /kubeadm-/);
            const staged = "/usr/local/lib/kubeadm-ha-staged /var/lib/kubeadm-ha/upgrade*";
            assert.equal((await cluster.lab.ssh(host, `ls -d ${staged}; true`)).stdout, "", host);
        }
    });

    it("passes the new version's kubeadm end-to-end suite", () => cluster.passesSuite());

    it("refuses to downgrade Kubernetes", () => {
        cluster.change({ upgrade: undefined });
        cluster.upFails(atVersion(from), /has left this cluster with 1\.37\.2: Kubernetes does not support downgrades/);
    });
});
