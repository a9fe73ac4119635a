import { strict as assert } from "node:assert";
import type { RecoveredFacts, RecoveredValues } from "../../../components/pki/recovered";
import { revealed } from "../../../components/pulumi/markedSecrets";
import type { ClusterConfig } from "../../../config/schema/cluster";
import { externalCa, hostKey, pairCluster, smallCluster } from "../../support/configs/examples";
import { type Registered, register, registered } from "../../support/engine/register";
import { testCa } from "../../support/pki/testCa";
import { pkiOnMasters, recoveredEncryptionKey, recoveredFacts, recoveredSecrets } from "../../support/recoveredCluster";

function recovered(config: ClusterConfig, facts: Partial<RecoveredFacts> = {}, more: RecoveredValues = {}) {
    const values = { "prod-recovered": { ...recoveredFacts, ...facts }, ...recoveredSecrets("prod"), ...more };
    return register(["prod", { ...config, recovered: values }]);
}

const inputsOf = (all: Registered[], name: string) =>
    revealed(all.find((one) => one.name === `prod-${name}`)?.inputs) as Registered["inputs"];
const named = (all: Registered[], pattern: RegExp): string[] =>
    all
        .map(({ name }) => name)
        .filter((name) => pattern.test(name))
        .sort();
const keys = /-ca(-\d)?-key$|account-key|encryption-key|recovered-pki/;

describe("a recovered cluster", function () {
    this.timeout(60_000);

    it("gives a new master the keys of the others, and makes none", async () => {
        const all = await recovered(smallCluster({ encryption: {} }));
        assert.deepEqual(named(all, keys), ["prod-recovered-encryption-key-1", "prod-recovered-pki-1"]);
        for (const secret of [pkiOnMasters["sa.pub"], testCa.privateKey, recoveredEncryptionKey]) {
            assert.ok(inputsOf(all, "m3-join").stdin.includes(secret));
        }
    });

    it("makes the next generation of keys, and then drops the recovered one", async () => {
        const during = await recovered(smallCluster({ encryption: { rotate: "read" } }));
        assert.deepEqual(named(during, /encryption-key/), ["prod-encryption-key-2", "prod-recovered-encryption-key-1"]);
        assert.deepEqual(named(await recovered(smallCluster({ encryption: { generation: 2 } })), /encryption-key/), [
            "prod-encryption-key-2",
        ]);
    });

    it("keeps its key for tokens with external CAs", async () => {
        const all = await recovered(smallCluster({ pki: { external: externalCa }, encryption: false }));
        assert.deepEqual(named(all, keys), ["prod-recovered-pki-1"]);
        assert.ok(inputsOf(all, "m3-join").stdin.includes(pkiOnMasters["sa.pub"]));
    });

    it("runs the steps that apply settings when their resources are created", async () => {
        const all = await recovered(smallCluster());
        for (const name of ["m1-stage", "m1-node", "w1-node", "kubeadm-addons"]) {
            assert.match(inputsOf(all, name).create, /step (stage|maintain|follow-addons) 1\.37\.2/);
        }
    });

    it("keeps its virtual router id", async () => {
        const all = await recovered(pairCluster(), { routerId: 77 });
        assert.match(inputsOf(all, "lb1-virtual-ip-192.0.2.9").stdin, /virtual_router_id 77\n/);
    });

    it("renews certificates when the lost stack would have", async () => {
        const inDays = (days: number): string => new Date(Date.now() + days * 24 * 3_600_000).toISOString();
        const [later, soon] = [inDays(200), inDays(2)];
        for (const [until, wanted] of [
            [later, later],
            [soon, "2035-01-01T00:00:00Z"],
        ]) {
            const { stdin } = inputsOf(await recovered(smallCluster(), { until }), "m1-node");
            assert.ok(stdin.includes(`certificates-until\n${wanted}\n`));
        }
    });

    it("applies objects with the field managers of the lost stack", async () => {
        const all = await recovered(smallCluster(), { fieldManagers: { "namespace-kube-flannel": "former" } });
        const { annotations } = inputsOf(all, "addons-network-namespace-kube-flannel").metadata;
        assert.equal(annotations["pulumi.com/patchFieldManager"], "former");
    });

    it("patches the labels of a Node with the field manager of the lost stack", async () => {
        const workers = [{ name: "w1", host: "192.0.2.21", hostKey, labels: { zone: "a" } }];
        const all = await recovered(smallCluster({ workers }), { fieldManagers: { "node-w1": "former" } });
        assert.deepEqual(inputsOf(all, "addons-w1-labels").metadata.annotations, {
            "pulumi.com/patchForce": "true",
            "pulumi.com/patchFieldManager": "former",
        });
    });

    it("refuses a member of etcd whose certificate it cannot issue, before anything is registered", async () => {
        const { "etcd/ca.key": _, ...pki } = pkiOnMasters;
        const client = { "prod-pki-etcd-client.crt": testCa.certificate, "prod-pki-etcd-client.key": "key" };
        const config = smallCluster({
            etcd: { topology: "external", hosts: [{ name: "e1", host: "192.0.2.31", hostKey }] },
        });
        await assert.rejects(
            recovered(config, {}, recoveredSecrets("prod", { ...pki, ...client })),
            /etcd\.hosts\[0\].*is e1, which needs a new certificate.*Rotate the CAs/s,
        );
        assert.deepEqual(registered(), []);
    });
});
