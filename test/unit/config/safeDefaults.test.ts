import { strict as assert } from "node:assert";
import { findPrevious, pastOf } from "../../../components/cluster/clusterPast";
import { Recovery } from "../../../components/cluster/recovery";
import { adoptionType, clusterType } from "../../../components/pulumi/clusterTypes";
import { planCluster } from "../../../config/clusterPlan";
import { safeDefaults } from "../../../config/safeDefaults";
import { smallCluster } from "../../support/configs/examples";
import { register } from "../../support/engine/register";
import { stateOf } from "../../support/previousState";
import { recoveredFacts } from "../../support/recoveredCluster";

describe("encryption and the audit log without a setting", () => {
    const secrets = { resources: ["secrets"] };
    const on = { ...secrets, generation: 1 };
    const prepared = { ...secrets, generation: 0, rotate: "read" };
    const component = `urn:pulumi:s::p::${clusterType}::prod`;
    const key = { [`urn:pulumi:s::p::${clusterType}$random:index/randomBytes:RandomBytes::prod-encryption-key`]: {} };

    /** @param phase the arguments of the last `encrypt-again` that has succeeded */
    const running = (phase?: string, encryption?: unknown) => ({
        ...stateOf("prod", ["m1"], phase && { encryption: { update: `/lib/step encrypt-again ${phase}` } }),
        [component]: {
            outputs: { endpoint: "192.0.2.10:6443", applied: { config: { ...smallCluster(), encryption } } },
        },
    });
    const defaults = (state, changes = {}, { name = "prod", aliases = [], recovery = undefined } = {}) =>
        safeDefaults(smallCluster(changes), () => {
            const plan = planCluster(smallCluster({ network: { cni: "none" }, ...changes }));
            return pastOf(plan, findPrevious(state, name, plan, aliases), state, recovery);
        });

    const phases = {
        "a new cluster is encrypted at once": [{}, on],
        "so is one whose first run has stopped": [{ ...stateOf("prod", ["m1"]), ...key }, on],
        "a running cluster first learns to read with the key": [running(), prepared],
        "that is repeated until it has succeeded": [{ ...running(undefined, prepared), ...key }, prepared],
        "also if it has stopped before the masters had the key": [{ ...running(), ...key }, prepared],
        "then its Secrets are encrypted": [running("0-read secrets", prepared), on],
        "and stay so": [running("1 secrets", on), on],
        "a later key stays, with its resources": [
            running("3 secrets configmaps"),
            { resources: ["secrets", "configmaps"], generation: 3 },
        ],
        "a rotation stays in its phase": [running("2-write secrets"), { ...secrets, generation: 2, rotate: "write" }],
        "a decryption is taken back": [running("2-decrypt secrets"), { ...secrets, generation: 2 }],
        "the key stays after a restore": [running(undefined, { generation: 2 }), { ...secrets, generation: 2 }],
        "without 'encryption: false', it begins again": [running(undefined, false), prepared],
    };
    for (const [title, [state, encryption]] of Object.entries(phases)) {
        it(title, () => assert.deepEqual(defaults(state), { audit: "metadata", encryption }));
    }

    it("make no key in a first run that has begun without one", () => {
        assert.deepEqual(defaults(stateOf("prod", ["m1"])), { audit: "metadata" });
    });

    it("stay as they are while all masters are replaced", () => {
        const successors = { masters: [{ name: "m4", host: "192.0.2.14" }] };
        assert.deepEqual(defaults(running(), successors), {});
        assert.deepEqual(defaults(running("0-read secrets", prepared), successors), { encryption: prepared });
    });

    it("follow a cluster that is renamed", () => {
        for (const alias of [{ name: "prod" }, component]) {
            const { encryption } = defaults(running("2 secrets"), {}, { name: "main", aliases: [alias] });
            assert.equal(encryption.generation, 2);
        }
    });

    it("continue from what 'recover --state' has found on the masters", () => {
        const recovery = new Recovery("prod", { "prod-recovered": recoveredFacts });
        const found = (outputs) => ({ "urn:pulumi:s::p::pulumi:pulumi:Stack::p-s": { outputs } });
        assert.equal(defaults(found({ encryption: { generation: 2 } }), {}, { recovery }).encryption.generation, 2);
        assert.deepEqual(defaults(found({}), {}, { recovery }).encryption, prepared);
    });

    it("yield to explicit settings, and then need no state", () => {
        assert.deepEqual(safeDefaults(smallCluster({ audit: "none", encryption: false }), assert.fail), {});
        const extraArgs = ["encryption-provider-config", "audit-policy-file"].map((name) => ({ name, value: "/x" }));
        assert.deepEqual(defaults({}, { kubeadm: { clusterConfiguration: { apiServer: { extraArgs } } } }), {});
    });

    it("reach an adopted cluster after the run that makes it managed, and leave its own keys alone", () => {
        const managed = (past) => safeDefaults(smallCluster({ adoption: "managed" }), () => past);
        assert.deepEqual(defaults({}, { masters: [{ name: "m1", host: "192.0.2.11", adopt: true }] }), {});
        const adoption = { [`urn:pulumi:s::p::${clusterType}$${adoptionType}::prod-adoption`]: {} };
        assert.deepEqual(defaults({ ...running(), ...adoption }, { adoption: "managed" }), {});
        assert.deepEqual(managed({}), { audit: "metadata", encryption: prepared });
        assert.deepEqual(managed({ usesBroughtKeys: true }), { audit: "metadata" });
    });

    it("refuse a version that cannot encrypt, unless plain text is asked for", () => {
        const old = { kubernetesVersion: "1.33.4" };
        assert.throws(() => defaults(running(), old), /needs Kubernetes 1\.34 .* 'encryption: false'/);
        assert.deepEqual(defaults(running(), { ...old, encryption: false }), { audit: "metadata" });
    });

    it("are on in the component, which is also protected", async () => {
        const resources = await register(["c", smallCluster()]);
        const named = (name: string) => resources.find((one) => one.name === name);
        assert.match(JSON.stringify(named("c-encryption")?.inputs.create), /encrypt-again 1 secrets/);
        assert.match(JSON.stringify(named("c-first-master-found").inputs.stdin), /audit-log-path/);
        assert.equal(named("c-id").protect, true);
    });
});
