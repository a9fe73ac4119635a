import { strict as assert } from "node:assert";
import { usePackage } from "../support/engine/projects";
import { cluster, describePart } from "../support/lab/parts";
import { lastRelease, restartsNothing, updateUnderClients } from "../support/lab/update";

const needs = { application: true, createdBy: lastRelease, hosts: ["m1", "m2", "m3", "w1", "w2"] };

describePart("update of kubeadm-ha from its last release, with three masters", needs, () => {
    it("keeps the Nodes and the application's pods, without failed requests, while a worker is paused", async () => {
        cluster.upWithHosts({ w2: { paused: true } });
        await updateUnderClients(cluster);
    });

    it("does so too when that worker catches up", () =>
        restartsNothing(cluster, () => assert.match(cluster.upWithHosts({ w2: {} }), /w2 is no longer paused/)));

    it("keeps its scripts if a command of 0.5.0 runs, which accepts any state", async () => {
        const scripts = async () => (await cluster.lab.ssh("m1", "cat /usr/local/lib/kubeadm-ha/step")).stdout;
        const before = await scripts();
        const { network } = cluster.settings;
        // That release refuses the lab's `network.policies`, and would then find no login key.
        cluster.change({ network: undefined });
        usePackage(cluster.stack.folder, "a673ec1a");
        const { status, stdout, stderr } = cluster.stack.command("snapshot");
        usePackage(cluster.stack.folder);
        cluster.change({ network });
        assert.notEqual(status, 0);
        assert.match(stdout + stderr, /This host needs a newer version of kubeadm-ha/);
        assert.equal(await scripts(), before);
        cluster.stack.takeSnapshot();
    });

    it("removes a master and a worker without failed requests, and wipes them", async () => {
        await cluster.underClients(() => cluster.upWithHosts({ m1: null, w2: null }), "m2");
        await cluster.isSettled();
        await cluster.areClean(["m1", "w2"]);
    });

    it("is deleted by 'pulumi destroy' only with --run-program, which leaves clean hosts", async () => {
        cluster.up({ protect: false });
        const { status, output } = cluster.stack.pulumi(["destroy", "--yes", "--skip-preview"]);
        assert.notEqual(status, 0, output);
        assert.match(output, /--run-program/);
        await cluster.isSettled();

        cluster.destroy();
        await cluster.areClean(["m2", "m3", "w1"]);
        const { stdout } = await cluster.lab.ssh("lb", "systemctl is-active kubeadm-ha-load-balancer || true");
        assert.equal(stdout.trim(), "inactive");
    });
});
