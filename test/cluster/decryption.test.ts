import { strict as assert } from "node:assert";
import { retiredKeysOnMasters } from "../../components/hostFiles/restoreKeys";
import { cluster, describePart } from "../support/lab/parts";
import { assertSecretIsReadable, createSecret, filesWith, keysInUse } from "../support/lab/secretsAtRest";

describePart("encryption of data in etcd", { application: true }, () => {
    let snapshot: string;
    let withFormerKey: string;

    it("can be switched off", async () => {
        createSecret(cluster, "decrypted");
        withFormerKey = cluster.stack.takeSnapshot();
        cluster.up({ encryption: { rotate: "decrypt" } });
        cluster.up({ encryption: false });
        assert.deepEqual(await keysInUse(cluster), ["none"]);
        assert.equal(
            await filesWith(cluster, "m1", "secretbox", "/etc/kubernetes"),
            `/etc/kubernetes/pki/${retiredKeysOnMasters}`,
        );
        snapshot = cluster.stack.takeSnapshot();
    });

    it("can be switched on again", async () => {
        cluster.up({ encryption: { generation: 0, rotate: "read" } });
        await cluster.underClients(() => cluster.up({ encryption: {} }));
        assert.deepEqual(await keysInUse(cluster), ["key1"]);
    });

    it("includes the Secrets of a restored snapshot from before", async () => {
        const { status, output } = cluster.stack.restore(snapshot);
        assert.equal(status, 0, output);
        cluster.stack.upOrThrow("--refresh");
        assert.deepEqual(await keysInUse(cluster), ["key1"]);
        assertSecretIsReadable(cluster, "decrypted");
        cluster.passesVerify();
        cluster.application.isIntact();
    });

    it("gives the present key to the Secrets of a restored snapshot that needs a retired one", async () => {
        cluster.recover("--snapshot", withFormerKey);
        assertSecretIsReadable(cluster, "decrypted");
        cluster.stack.upOrThrow("--refresh");
        assert.deepEqual(await keysInUse(cluster), ["key1"]);
        cluster.application.isIntact();
    });
});
