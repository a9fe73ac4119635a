import { strict as assert } from "node:assert";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { readPlan } from "../../cli/checkPlan/plan";
import { underServiceClients } from "../support/clients/serviceClient";
import { runGuarded, watchingAvailable } from "../support/lab/guardedDeployment";
import { takesTurns } from "../support/lab/takesTurns";
import { earlierVersion, etcdBetween, from, to, UpgradeCluster } from "../support/lab/upgradeCluster";

describe("upgrade of three masters and two workers @long", function () {
    this.timeout(1_200_000);
    this.bail(true);

    let cluster: UpgradeCluster;
    let gateCalls: string;

    before(async () => {
        cluster = new UpgradeCluster("upgrade");
        cluster.workers = ["w1", "w2"];
        await cluster.createEarlier();
        runGuarded(cluster);
    });
    after(() => cluster?.remove());

    it("lists the nodes to upgrade in the plan", () => {
        cluster.declare(to);
        const { resources } = readPlan(cluster.stack.planFile());
        const upgraded = resources.filter(({ changed }) => changed.includes("command"));
        assert.deepEqual(
            upgraded.map(({ name }) => name).filter((name) => name.endsWith("-node")),
            [...cluster.masters, ...cluster.workers].map((host) => `upgrade-${host}-node`),
        );
    });

    it("upgrades the cluster in the same run as new settings, without failed requests, and respects disruption budgets", async () => {
        cluster.profile = "cis"; // it has files for the API servers
        gateCalls = join(mkdtempSync(join(tmpdir(), "gates-")), "calls");
        cluster.gates = { before: `echo before >>${gateCalls}`, after: `echo "$NODE" >>${gateCalls}` };
        cluster.declare(to);
        const started = Date.now();
        const up = () => cluster.underWrites(() => cluster.stack.upOrThrow());
        const available = await watchingAvailable(cluster, () => underServiceClients(cluster, "w1", up));
        console.log(`      (took ${((Date.now() - started) / 1000).toFixed(0)} s)`);
        assert.ok(Math.min(...available) >= 3, `available: ${available.join(" ")}`);
        await cluster.isUpgraded();
    });

    it("runs the user's commands before the first node and after each node", () => {
        const calls = readFileSync(gateCalls, "utf8").trim().split("\n");
        assert.deepEqual(calls, ["before", ...cluster.masters, ...cluster.workers]);
        rmSync(dirname(gateCalls), { recursive: true });
        cluster.gates = undefined;
        cluster.declare(to);
        cluster.stack.upOrThrow();
    });

    it("saves an etcd snapshot on the first master, readable only by root", async () => {
        assert.equal(await cluster.snapshotsOn("m1"), `600 before-${to}.db`);
        assert.equal(await cluster.snapshotsOn("m2"), "");
    });

    it("upgrades one node at a time: masters first, then workers", () =>
        takesTurns(cluster, "maintain", [...cluster.masters, ...cluster.workers]));

    it("stages the new version on one master at a time, and updates its etcd first", async () => {
        await takesTurns(cluster, "stage", cluster.masters);
        for (const host of cluster.masters) {
            const { stdout } = await cluster.lab.ssh(host, "cat /var/log/kubeadm-ha/stage.log");
            const words = `updates its etcd from ${earlierVersion.etcd} to ${etcdBetween} before the upgrade`;
            assert.ok(stdout.includes(words), host);
        }
    });

    it("plans no changes after the upgrade", () => assert.deepEqual(cluster.stack.plan(), []));

    it("pins only the new version's images, and deletes kubeadm's backups", async () => {
        for (const host of [...cluster.masters, ...cluster.workers]) {
            const { stdout } = await cluster.lab.ssh(
                host,
                "ctr --namespace k8s.io images ls --quiet 'labels.\"io.cri-containerd.pinned\"==pinned'; ls -A /etc/kubernetes/tmp || true",
            );
            assert.match(stdout, new RegExp(`/kube-proxy:v${to}$`, "m"));
            assert.doesNotMatch(stdout, new RegExp(`:v${from}$`, "m"));
            assert.doesNotMatch(stdout, /kubeadm-/);
        }
    });

    it("passes the new version's kubeadm end-to-end suite", () => cluster.passesSuite());

    it("refuses to downgrade Kubernetes", () => {
        cluster.profile = undefined;
        cluster.declare(from);
        const { status, output } = cluster.stack.up();
        assert.notEqual(status, 0);
        assert.match(
            output,
            /the last 'pulumi up' has left this cluster with 1\.37\.2: Kubernetes does not support downgrades/,
        );
    });
});
