import { strict as assert } from "node:assert";
import { previousCluster } from "../../../components/cluster/previousCluster";
import { generatedKey } from "../../../components/hostFiles/encryptionConfiguration";
import { retiredKeys } from "../../../components/pki/retiredKeys";
import { clusterType } from "../../../components/pulumi/clusterTypes";
import { stashType } from "../../../components/pulumi/pluginTypes";
import { smallCluster } from "../../support/configs/examples";
import { register } from "../../support/engine/register";

describe("retired encryption keys", () => {
    const resources = ["secrets"];
    const [one, two] = [generatedKey(1, "one"), generatedKey(2, "two")];

    /** @param values of RandomBytes if they are texts, and else of Stashes */
    function stateWith(values: Record<string, string | { input: unknown }>) {
        const urn = `urn:pulumi:s::p::${clusterType}`;
        const entries = Object.entries(values).map(([name, value]) =>
            typeof value === "string"
                ? [`${urn}$random:index/randomBytes:RandomBytes::c-${name}`, { outputs: { base64: value } }]
                : [`${urn}$${stashType}::c-${name}`, { outputs: value }],
        );
        return previousCluster({ [`${urn}::c`]: {}, ...Object.fromEntries(entries) }, "c").outputs;
    }

    it("are those that the last phase of a rotation, or 'encryption: false', takes from the API servers", () => {
        const state = stateWith({ "encryption-key": "one", "encryption-key-2": "two", "snapshot-key": "other" });
        assert.deepEqual(retiredKeys(state, { resources, generation: 1, rotate: "write" }), []);
        assert.deepEqual(retiredKeys(state, { resources, generation: 2 }), [one]);
        assert.deepEqual(retiredKeys(state, undefined), [one, two]);
    });

    it("include a key of a recovered cluster", () => {
        const state = stateWith({ "recovered-encryption-key-1": { input: "one" }, "encryption-key-2": "two" });
        assert.deepEqual(retiredKeys(state, { resources, generation: 2 }), [one]);
    });

    it("stay, once each, also if their generation gets a new key", () => {
        const record = { "retired-encryption-keys": { input: [one] } };
        assert.deepEqual(retiredKeys(stateWith({ ...record, "encryption-key": "one" }), undefined), [one]);
        const again = stateWith({ ...record, "encryption-key": "new" });
        assert.deepEqual(retiredKeys(again, { resources, generation: 1 }), [one]);
        assert.deepEqual(retiredKeys(again, undefined), [one, generatedKey(1, "new")]);
    });

    it("are none if an earlier release has deleted them", () => {
        assert.deepEqual(retiredKeys(stateWith({ "encryption-key-3": "three" }), { resources, generation: 3 }), []);
    });

    it("include an adopted cluster's own once the encryption is off", () => {
        const own = { name: "own", secret: "secret" };
        const brought = { providers: [{ aescbc: { keys: [own] } }, { identity: {} }], areInUse: false };
        const state = stateWith({ "encryption-key": "one" });
        assert.deepEqual(retiredKeys(state, undefined, brought), [one, { provider: "aescbc", ...own }]);
        assert.deepEqual(retiredKeys(stateWith({}), undefined, brought), []);
    });
});

describe("the keys of stored snapshots", () => {
    it("reach the masters, but the hosts of an external etcd get only what they must add to an upload", async () => {
        const s3 = { endpoint: "https://s3.example.com", bucket: "snapshots", accessKeyId: "id" };
        const hosts = [{ ...smallCluster().masters[0], name: "e1", host: "192.0.2.31" }];
        const config = smallCluster({ encryption: {}, snapshots: { s3 }, etcd: { topology: "external", hosts } });
        const all = await register(["c", { ...config, s3SecretAccessKey: "secret" }]);
        const stepsWith = (text: string): string[] =>
            all.flatMap(({ name, inputs }) => (JSON.stringify(inputs).includes(text) ? name : [])).sort();
        assert.deepEqual(
            stepsWith("AGE-SECRET-KEY-1"),
            ["m1", "m2", "m3"].flatMap((master) => [`c-${master}-join`, `c-${master}-node`]),
        );
        assert.deepEqual(stepsWith("key-ring.yaml"), ["c-e1-store-snapshots"]);
    });
});
