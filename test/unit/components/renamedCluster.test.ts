import { strict as assert } from "node:assert";
import { findPrevious } from "../../../components/cluster/clusterPast";
import { checkFingerprints } from "../../../components/cluster/work/fingerprints";
import type { ResourceOutputs } from "../../../components/pulumi/state";
import { planCluster } from "../../../config/clusterPlan";
import type { ClusterConfig } from "../../../config/schema/cluster";
import { hostKey, smallCluster } from "../../support/configs/examples";
import { register, registeredState } from "../../support/engine/register";

describe("the cluster of the last run", () => {
    const { masters, workers } = smallCluster();
    const elsewhere = masters.map((master, index) => ({ ...master, host: `192.0.2.${101 + index}` }));
    let state: ResourceOutputs;
    before(async () => {
        await register(["old", smallCluster()]);
        state = registeredState();
    });

    const found = (name: string, settings: Partial<ClusterConfig> = {}, aliases?) =>
        findPrevious(state, name, planCluster(smallCluster(settings)), aliases);

    it("is found by its name, whatever its addresses are", () => {
        const { name, id, joined } = found("old", { masters: elsewhere });
        assert.deepEqual([name, id, [...joined].sort()], ["old", "old-id RESULT", ["m1", "m2", "m3", "w1"]]);
    });

    it("is found by an alias, as a name or as a URN", () => {
        const urn = Object.keys(state).find((one) => one.endsWith("::old"));
        for (const alias of [{ name: "old" }, urn]) {
            assert.equal(found("new", { masters: elsewhere }, [{ name: "older" }, alias]).name, "old");
        }
    });

    it("is found by the address of one master", () => {
        assert.equal(found("new", { masters: [elsewhere[0], elsewhere[1], masters[2]] }).name, "old");
    });

    const others: Record<string, Partial<ClusterConfig>> = {
        "have other addresses": { masters: elsewhere },
        "have the address of its worker": {
            masters: [{ ...masters[0], host: workers[0].host }, ...elsewhere.slice(1)],
            workers: [{ ...workers[0], host: "192.0.2.121" }],
        },
        "are behind a bastion": { ssh: { bastion: { host: "192.0.2.200", hostKey } } },
    };
    for (const [why, settings] of Object.entries(others)) {
        it(`is not taken for a new one whose masters ${why}`, () => {
            const { name, id, hasRun } = found("new", settings);
            assert.deepEqual([name, id, hasRun], ["new", undefined, false]);
        });
    }

    describe("is confirmed by the id", () => {
        /** @param id what the engine returns: undefined in the preview of a new cluster */
        function confirm(id: string | undefined, settings: Partial<ClusterConfig> = {}) {
            const previous = found("new", settings);
            return checkFingerprints({
                plan: planCluster(smallCluster(settings)),
                previous,
                inputs: { name: "new", state, previous },
                firstMaster: { id: { result: id } },
                resourcesSoFar: () => [],
            } as never);
        }

        it("which a renamed cluster keeps, and a new one does not", async () => {
            await confirm("old-id RESULT");
            await confirm("another", { masters: elsewhere });
            await confirm(undefined, { masters: elsewhere });
        });

        it("so a new cluster cannot take its master", async () => {
            for (const id of ["another", undefined]) {
                await assert.rejects(
                    confirm(id),
                    /cluster new is new, but one of its masters belongs to the cluster old/,
                );
            }
        });

        it("so a renamed cluster that was not found does not count as new", () =>
            assert.rejects(
                confirm("old-id RESULT", { masters: elsewhere }),
                /cluster new is renamed in a run that also changes the addresses of all its masters/,
            ));
    });
});
