import { strict as assert } from "node:assert";
import { clusterType } from "../../../components/pulumi/clusterTypes";
import { nameInUrn } from "../../../components/pulumi/nameInUrn";
import type { ResourceOutputs } from "../../../components/pulumi/state";
import type { ClusterConfig } from "../../../config/schema/cluster";
import { smallCluster } from "../../support/configs/examples";
import { registerAfter } from "../../support/engine/register";
import { stateOf } from "../../support/previousState";
import { recoveredFacts, recoveredSecrets } from "../../support/recoveredCluster";

describe("the step that encrypts data again", () => {
    const all = ["c-m1-join", "c-m2-join", "c-m3-join"];

    async function registeredJoins(more: object = {}, state: ResourceOutputs = {}): Promise<string[]> {
        const resources = await registerAfter(state, ["c", { ...smallCluster({ encryption: {} }), ...more }]);
        const { dependencies } = resources.find(({ name }) => name === "c-encryption");
        return dependencies.map(nameInUrn).filter((name) => name.endsWith("-join"));
    }

    it("runs beside the joins of the other masters in the first run of a new cluster", async () => {
        assert.deepEqual(await registeredJoins(), ["c-m1-join"]);
    });

    it("waits for all masters of a cluster whose state was recovered", async () => {
        const recovered = { "c-recovered": recoveredFacts, ...recoveredSecrets("c") };
        assert.deepEqual(await registeredJoins({ recovered }), all);
    });

    const [first, ...others] = smallCluster().masters;
    const adopting: Partial<ClusterConfig> = {
        masters: [{ ...first, adopt: true }, ...others],
        network: { cni: "none" },
    };
    const withoutSteps = { [`urn:pulumi:s::p::${clusterType}::c`]: { outputs: { endpoint: "192.0.2.10:6443" } } };
    const cases: Record<string, Parameters<typeof registeredJoins>> = {
        "in a running cluster": [{}, stateOf("c", ["m1"])],
        "after an interrupted creation": [{}, stateOf("c", [], { "m1-host": {} })],
        "after all masters were lost": [{}, withoutSteps],
    };
    for (const [when, args] of Object.entries(cases)) {
        it(`waits for all masters ${when}`, async () => assert.deepEqual(await registeredJoins(...args), all));
    }

    it("does not run in an adoption, whose masters may have other keys", async () => {
        const resources = await registerAfter({}, ["c", smallCluster(adopting)]);
        assert.ok(!resources.some(({ name }) => name === "c-encryption"));
        await assert.rejects(registeredJoins(adopting), /encryption: cannot be combined with adopt: true/);
    });
});
