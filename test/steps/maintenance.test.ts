import { strict as assert } from "node:assert";
import type { ClusterConfig } from "../../config/schema/cluster";
import { assertConsistsOf, assertRefused } from "../support/steps/checks";
import type { Cluster } from "../support/steps/cluster";
import { external, stacked, versions } from "../support/steps/configs";
import { describeChange } from "../support/steps/describeChange";
import { isAboutToReboot, offer, rebootIfRequested, rebootsOf, upgradedOn } from "../support/steps/maintenance";
import {
    externalCluster,
    oneMaster,
    preparedMaster,
    type Situation,
    situation,
    stackedCluster,
    threeMembers,
} from "../support/steps/situations";
import { type Step, stepsOf } from "../support/steps/steps";

const masters = ["m1", "m2", "m3"];
const nodes = [...masters, "w1"];
const kernel = "linux-image-6.1.0-99-amd64";

const round = (maintenance: ClusterConfig["maintenance"], config = stacked()) => stepsOf({ ...config, maintenance });
const first = round({ generation: 1 });
const rebooting = round({ generation: 1, packages: "none", reboot: "always" });
const takenBack = round({ generation: 0 });

/** Runs a host's turn, with the reboot that it requests. */
async function takeTurn(cluster: Cluster, on: typeof first, host: string): Promise<string> {
    await cluster.run(...on(host, "patch"));
    rebootIfRequested(cluster, host);
    return cluster.run(...on(host, "resume"));
}

/** The host reboots before `resume` logs in, if it has requested that. */
function turnOf(given: Situation, on: typeof first, host: string): { given: Situation; steps: Step[] } {
    let cluster: Cluster;
    const [patch, resume] = on(host, "patch", "resume");
    const input: Step["input"] = (printed) => {
        rebootIfRequested(cluster, host);
        return resume.input(printed);
    };
    const remembered = async () => {
        cluster = await given();
        return cluster;
    };
    return { given: remembered, steps: [patch, { ...resume, input }] };
}

describeChange("patch, resume: a new kernel on the master that leads etcd", {
    ...turnOf(
        situation(stackedCluster, (cluster) => offer(cluster, "m1", kernel, "kubelet", "containerd.io", "openssl")),
        first,
        "m1",
    ),
    always: [/before openssl/, /reboot_after_step\|run systemd-run/],
    check(cluster) {
        assertConsistsOf(cluster, masters, nodes);
        assert.deepEqual(upgradedOn(cluster, "m1"), [kernel, "openssl"]);
        assert.equal(rebootsOf(cluster, "m1"), 1);
        assert.equal(cluster.read("leader"), "m2");
    },
    async takeBack(cluster) {
        rebootIfRequested(cluster, "m1");
        await cluster.run(...takenBack("m1", "patch"));
        assertConsistsOf(cluster, masters, nodes);
        assert.ok(!isAboutToReboot(cluster, "m1"));
    },
});

describeChange("patch, resume: reboot: always on a worker", {
    ...turnOf(stackedCluster, rebooting, "w1"),
    check(cluster) {
        assertConsistsOf(cluster, masters, nodes);
        assert.equal(rebootsOf(cluster, "w1"), 1);
    },
});

describeChange("patch, resume: reboot: always on the member of an external etcd that leads", {
    ...turnOf(threeMembers, round({ generation: 1, reboot: "always" }, external()), "e1"),
    check(cluster) {
        assertConsistsOf(cluster, ["e1", "e2", "e3"], []);
        assert.equal(rebootsOf(cluster, "e1"), 1);
        assert.equal(cluster.read("leader"), "e2");
    },
});

describe("a round of maintenance", function () {
    this.timeout(300_000);

    it("does not drain a node that needs nothing, and gives it no second turn", async () => {
        const cluster = await stackedCluster();
        offer(cluster, "w1", "kubelet");
        const before = cluster.save();
        assert.match(await takeTurn(cluster, first, "w1"), /^1 patched$/m);
        assert.deepEqual(cluster.changes(before), ["w1/var/lib/kubeadm-ha/last-maintenance"]);
        await takeTurn(cluster, rebooting, "w1");
        assert.equal(rebootsOf(cluster, "w1"), 0);
    });

    it("does not reboot for packages that do not need it, and leaves a cordon of the user's", async () => {
        const cluster = await stackedCluster();
        offer(cluster, "w1", "openssl");
        cluster.shell("m1", "kubectl --kubeconfig /etc/kubernetes/admin.conf cordon w1");
        await takeTurn(cluster, first, "w1");
        assert.deepEqual([upgradedOn(cluster, "w1"), rebootsOf(cluster, "w1")], [["openssl"], 0]);
        assert.deepEqual(cluster.cordons, ["w1"]);
    });

    it("stops the SSH server before a reboot, and does not reboot again if the step's result was lost", async () => {
        const cluster = await stackedCluster();
        cluster.shell("w1", "systemctl start ssh.service");
        await cluster.run(...rebooting("w1", "patch"));
        assert.ok(!cluster.list("services").includes("w1.ssh.service"));
        await assertRefused(cluster, rebooting("w1", "resume"), /just before its reboot/);
        rebootIfRequested(cluster, "w1");
        await takeTurn(cluster, rebooting, "w1");
        assert.equal(rebootsOf(cluster, "w1"), 1);
        assertConsistsOf(cluster, masters, nodes);
    });

    it("stops at a host that has not rebooted", async () => {
        const cluster = await stackedCluster();
        await cluster.run(...rebooting("w1", "patch"));
        cluster.shell("w1", "systemctl stop kubeadm-ha-reboot");
        await assertRefused(cluster, rebooting("w1", "resume"), /has not rebooted/);
    });

    it("skips a host that has joined with the generation, until that is raised", async () => {
        const cluster = await oneMaster();
        await cluster.run(...rebooting("w1", "join"));
        assert.match(await takeTurn(cluster, rebooting, "w1"), /^1 joined$/m);
        assert.equal(rebootsOf(cluster, "w1"), 0);
        await takeTurn(cluster, round({ generation: 2, reboot: "always" }), "w1");
        assert.equal(rebootsOf(cluster, "w1"), 1);
    });

    it("skips the master that has initialized the cluster, but no node whose join only runs again", async () => {
        const cluster = await preparedMaster();
        assert.match(await cluster.run(...rebooting("m1", "found", "join")), /^1 joined\n\d{4}-/);
        const second = round({ generation: 2, reboot: "always" });
        await cluster.run(...second("m1", "join"));
        await takeTurn(cluster, second, "m1");
        assert.equal(rebootsOf(cluster, "m1"), 1);
    });

    it("is refused if pods would have no network after the reboot", async () => {
        const cluster = await stackedCluster();
        cluster.shell("w1", "echo 'net.ipv4.ip_forward = 0' >/etc/sysctl.d/99-hardening.conf");
        await assertRefused(cluster, rebooting("w1", "patch"), /99-hardening.conf sets net.ipv4.ip_forward to 0/);
    });

    it("reboots a single master", async () => {
        const cluster = await oneMaster();
        await takeTurn(cluster, rebooting, "m1");
        assert.equal(rebootsOf(cluster, "m1"), 1);
        assertConsistsOf(cluster, ["m1"], ["m1"]);
    });

    it("is refused on a master while another one is down", async () => {
        const cluster = await stackedCluster();
        cluster.switchOff("m3");
        await assertRefused(cluster, rebooting("m1", "patch"), /the etcd member of m3 does not answer/);
    });

    it("keeps the lock for restarts until a master with an external etcd is back from its reboot", async () => {
        const cluster = await externalCluster();
        const on = round({ generation: 1, packages: "none", reboot: "always" }, external());
        await cluster.run(...on("m1", "patch"));
        assert.equal(atob(cluster.read("lock").split(" ")[1] ?? ""), "the reboot of m1");
        rebootIfRequested(cluster, "m1");
        await cluster.run(...on("m1", "resume"));
        assert.equal(cluster.read("lock"), "");
    });

    it("is refused if a package source cannot be read", async () => {
        const cluster = await stackedCluster();
        cluster.shell("w1", ": >broken-source");
        await assertRefused(cluster, first("w1", "patch"), /apt-get update failed/);
    });

    it("is refused during an upgrade of Kubernetes", async () => {
        const cluster = await stackedCluster();
        const upgraded = stepsOf(stacked({ version: versions.new }));
        await cluster.run(...upgraded("w1", "prepare"));
        await cluster.interrupt(upgraded("w1", "maintain")[0], /kube drain/);
        await assertRefused(cluster, rebooting("w1", "patch"), /upgrade to Kubernetes .* has not finished/);
    });
});
