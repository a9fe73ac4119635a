// The rows of "Emergencies" in docs/emergencies.md that no cluster test follows.
import { strict as assert } from "node:assert";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { projectFolder } from "../../toolchain/projectState";
import { assertConsistsOf, assertRefused } from "../support/steps/checks";
import { stacked } from "../support/steps/configs";
import { oneMaster, onStacked } from "../support/steps/situations";
import { commandStep, stepsOf } from "../support/steps/steps";

describe("an emergency", () => {
    it("with a leaked kubeconfig ends with a higher pki.administrator, which cannot be lowered", async () => {
        const cluster = await oneMaster();
        await cluster.run(...onStacked("m1", "grant-access"));
        assert.equal(cluster.read("administrators"), "kubeadm-ha:administrators-1");

        await cluster.run(...stepsOf({ ...stacked(), pki: { administrator: 2 } })("m1", "grant-access"));
        assert.equal(cluster.read("administrators"), "kubeadm-ha:administrators-2");
        await assertRefused(cluster, onStacked("m1", "grant-access"), /would be valid again.*set it to 2 or more/s);
        assertConsistsOf(cluster, ["m1"], ["m1"]);
    });

    it("with a full disk leaves a working master without what the docs delete", async () => {
        const docs = readFileSync(join(projectFolder, "docs/emergencies.md"), "utf8");
        const folders = /^\| A master's disk is full .*/m
            .exec(docs)[0]
            .match(/(?<=`)\/var\/[^`]+/g)
            .join(" ");
        const cluster = await oneMaster();
        const snapshot = commandStep("m1", "snapshot");
        await cluster.run(snapshot);
        cluster.shell("m1", "cp -r /var/lib/etcd /var/lib/kubeadm-ha/etcd-before-recovery-20270101T000000Z");
        cluster.shell("m1", 'echo 1048576 >"$SANDBOX/cluster/free.m1"');
        assert.match((await cluster.attempt(snapshot)).stderr, /there is no room for a snapshot/);

        // The stand-in for the disk does not count files.
        cluster.shell("m1", `rm -r ${folders} "$SANDBOX/cluster/free.m1"`);
        await cluster.run(snapshot);
        assert.match(cluster.shell("m1", "ls /var/lib/kubeadm-ha/snapshots"), /\.db$/m);
        assertConsistsOf(cluster, ["m1"], ["m1"]);
    });
});
