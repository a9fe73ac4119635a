import { strict as assert } from "node:assert";
import { cluster, describePart } from "../support/lab/parts";

describePart("a cluster that is restored from a snapshot", { application: true }, () => {
    it("has the snapshot's objects, and the application's data", async () => {
        const snapshot = cluster.stack.takeSnapshot();
        cluster.kubectl("create", "configmap", "later");
        const { status, output } = cluster.stack.restore(snapshot);
        assert.equal(status, 0, output);
        cluster.stack.upOrThrow("--refresh");
        assert.equal(cluster.kubectl("get", "configmap", "later", "--ignore-not-found"), "");
        await cluster.isSettled();
        cluster.passesVerify();
        cluster.application.isIntact();
    });
});
