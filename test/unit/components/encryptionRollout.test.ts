import { strict as assert } from "node:assert";
import { joinsBeforeEncryption } from "../../../components/cluster/encryptionRollout";
import { previousCluster } from "../../../components/cluster/previousCluster";
import type { LastState, Run } from "../../../components/cluster/run";
import { clusterType } from "../../../components/pulumi/clusterTypes";
import { nameInUrn } from "../../../components/pulumi/nameInUrn";
import type { HostStep } from "../../../components/ssh/hostStep";
import { planCluster } from "../../../config/clusterPlan";
import type { ClusterConfig } from "../../../config/schema/cluster";
import { smallCluster } from "../../support/configs/examples";
import { register } from "../../support/engine/register";
import { previousWith } from "../../support/previousState";
import { recoveredFacts, recoveredSecrets } from "../../support/recoveredCluster";

describe("the step that encrypts data again", () => {
    const all = ["c-m1-join", "c-m2-join", "c-m3-join"];

    async function registeredJoins(more: object = {}): Promise<string[]> {
        const resources = await register(["c", { ...smallCluster({ encryption: {} }), ...more }]);
        const { dependencies } = resources.find(({ name }) => name === "c-encryption");
        return dependencies.map(nameInUrn).filter((name) => name.endsWith("-join"));
    }

    function joinsAfter(last: Partial<LastState>, settings: Partial<ClusterConfig> = {}): Promise<unknown[]> {
        const state = { previous: previousCluster({}, "c"), ...last };
        const run = { plan: planCluster(smallCluster(settings)), afterChecks: async (work) => work(state) };
        const joins = all as unknown as HostStep[];
        return Promise.all(joinsBeforeEncryption(run as unknown as Run, joins, joins[0]));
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
    const cases: Record<string, Parameters<typeof joinsAfter>> = {
        "in a running cluster": [{ previous: previousWith(["m1"]) }],
        "after an interrupted creation": [{ previous: previousWith([], { "m1-host": {} }) }],
        "after all masters were lost": [{ previous: previousCluster(withoutSteps, "c") }],
        "in an adoption": [{}, adopting],
    };
    for (const [when, args] of Object.entries(cases)) {
        it(`waits for all masters ${when}`, async () => assert.deepEqual(await joinsAfter(...args), all));
    }
});
