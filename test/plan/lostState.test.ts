import { strict as assert } from "node:assert";
import { randomBytes, randomUUID } from "node:crypto";
import { earlierRecovery, recoveredState } from "../../cli/recover/recoveredState";
import { generatedKey } from "../../components/hostFiles/encryptionConfiguration";
import { StandInCluster } from "../support/engine/standInCluster";
import { recoveredEncryptionKey, recoveredFacts, recoveredSecrets } from "../support/recoveredCluster";

describe("the state that 'recover --state' writes", function () {
    this.timeout(300_000);

    const id = randomUUID();
    const until = new Date(Date.now() + 100 * 24 * 3_600_000).toISOString();
    /** The stack file has no `snapshots.s3`, and no longer this encryption key. */
    const ofSnapshots = {
        snapshotKey: randomBytes(32).toString("base64"),
        retired: [generatedKey(1, randomBytes(32).toString("base64"))],
    };
    const keysOfSnapshots = [ofSnapshots.snapshotKey, ofSnapshots.retired[0].secret];
    let cluster: StandInCluster;

    before(async () => {
        cluster = await StandInCluster.start("lost");
        const { stack } = cluster;
        cluster.configure(cluster.config({}, ["m1"], []));
        assert.equal(earlierRecovery(stack.export(), "lost"), undefined);
        const outputs = { clusterName: "lost", endpoint: "127.0.0.10:6443", encryption: { generation: 1 } };
        const facts = { ...recoveredFacts, hosts: ["m1"], until };
        const secrets = recoveredSecrets("lost");
        stack.import(
            recoveredState(stack.export(), {
                project: "kubeadm-ha",
                stack: "lost",
                id,
                outputs,
                facts,
                secrets,
                ofSnapshots,
            }),
        );
    });
    after(() => cluster?.remove());

    it("has its secrets encrypted", () => {
        assert.doesNotMatch(cluster.stack.stateFile(), new RegExp(`PRIVATE KEY|${recoveredEncryptionKey}`));
    });

    it("keeps its id, keys and settings through a failed run, and is complete after the next one", () => {
        const { stack, hosts } = cluster;
        hosts.fail("127.0.0.11");
        assert.notEqual(stack.up().status, 0);
        hosts.fail("127.0.0.11", false);
        assert.match(stack.upOrThrow().output, /No host joins or leaves/);
        assert.deepEqual(earlierRecovery(stack.export(), "lost"), { id, formerId: undefined });
        const state = stack.stateFile();
        assert.doesNotMatch(state, new RegExp(`PRIVATE KEY|${recoveredEncryptionKey}`));
        assert.doesNotMatch(state, /CertificateAuthority|::lost-encryption-key|"audit": "metadata"/);
        assert.ok(state.includes("lost-recovered-encryption-key-1"));
        const revealed = stack.export("--show-secrets");
        assert.ok(revealed.includes(until));
        for (const key of keysOfSnapshots) {
            assert.deepEqual([revealed.includes(key), state.includes(key)], [true, false]);
        }
        assert.deepEqual(stack.plan(), []);
    });
});
