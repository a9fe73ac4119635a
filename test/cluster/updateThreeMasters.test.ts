import { strict as assert } from "node:assert";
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
});
