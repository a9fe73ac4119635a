import { strict as assert } from "node:assert";
import { cluster, describePart } from "../support/lab/parts";
import { assertSecretIsReadable, createSecret, keysInUse } from "../support/lab/secretsAtRest";

const needs = { application: true, hosts: ["m1", "m2", "w1", "w2"] };

describePart("a new key for data in etcd, with interruptions and without failed requests", needs, () => {
    it("is refused if it skips a phase", () => {
        createSecret(cluster, "kept");
        cluster.upFails(
            { encryption: { generation: 2 } },
            /m1: step maintain failed: the setting 'encryption' skips a phase/,
        );
        assertSecretIsReadable(cluster, "kept");
    });

    it("is first only read", async () => {
        await interruptAndFinish({ rotate: "read" }, "m2", "maintain", "gets new keys for data in etcd");
        assert.deepEqual(await keysInUse(cluster), ["key1"]);
    });

    it("encrypts all Secrets while a master joins", async () => {
        await cluster.add(`m${cluster.masters.length + 1}`);
        await interruptAndFinish({ rotate: "write" }, "m1", "encrypt-again", "writes secrets in");
        assert.deepEqual(await keysInUse(cluster), ["key2"]);
    });

    it("replaces the old one", async () => {
        await interruptAndFinish({ generation: 2 }, "m1", "maintain", "gets new keys for data in etcd");
        await cluster.isSettled();
        assertSecretIsReadable(cluster, "kept");
    });

    async function interruptAndFinish(encryption, host, step, words): Promise<void> {
        cluster.change({ encryption });
        await cluster.underClients(async () => {
            await cluster.upCutOff(host, step, words);
            cluster.up();
        });
    }
});
