import { strict as assert } from "node:assert";
import { successorWarnings } from "../../../components/cluster/plan/successors";
import { planCluster } from "../../../config/clusterPlan";
import { hostKey, smallCluster } from "../../support/configs/examples";
import { register, registerAfter, registeredState } from "../../support/engine/register";
import { previousWith } from "../../support/previousState";

describe("the successor of a master", () => {
    const master = (number: number, more = {}) => ({
        name: `m${number}`,
        host: `192.0.2.1${number}`,
        hostKey,
        ...more,
    });
    const forPods = { taints: [] };
    const [m1, m2, m3] = [1, 2, 3].map((number) => master(number, forPods));
    const lost = { ...m2, lost: true };
    const warning = /^m4 will take no pods without a toleration, although m2 did.* give m4 'taints: \[\]'$/;

    function warnings(before, now, masterCount?: number): string {
        const joined = before.slice(0, masterCount).flatMap(({ name, lost }) => (lost ? [] : name));
        const applied = { config: smallCluster({ masters: before }), masterCount };
        return successorWarnings(planCluster(smallCluster({ masters: now })), {
            ...previousWith(joined),
            applied,
        }).join();
    }

    it("is named if it takes no pods, although the master that leaves or is lost did", () => {
        assert.match(warnings([m1, m2, m3], [m1, m3, master(4)]), warning);
        assert.match(warnings([m1, m2, m3], [m1, master(2, { lost: true }), m3, master(4)]), warning);
        assert.match(warnings([m1, lost, m3], [m1, m3, master(4)]), warning);
        assert.match(warnings([m1, m2, m3, master(4)], [m1, lost, m3, master(4)], 3), warning);
    });

    it("is not named if the room for pods stays", () => {
        assert.equal(warnings([m1, m2, m3], [m1, lost, m3, master(4, forPods)]), "");
        assert.equal(warnings([m1, m2, m3], [m1, m3, master(4), master(5, forPods)]), "");
        assert.equal(warnings([m1, master(2), m3], [m1, m3, master(4)]), "");
        assert.equal(warnings([m1, m2, m3], [m1, m2, m3, master(4)]), "");
    });

    it("is not named again when the entry of the lost master is deleted", () => {
        assert.equal(warnings([m1, lost, m3, master(4)], [m1, m3, master(4)]), "");
    });

    it("is named in a preview, in which no taint changes", async () => {
        await register(["c", smallCluster({ masters: [master(1), m2, master(3)] })]);
        const config = smallCluster({ masters: [master(1), master(3), master(4)] });
        const { warn } = console;
        let printed = "";
        // Where Pulumi writes without an engine.
        console.warn = (text) => {
            printed += text;
        };
        await registerAfter(registeredState(), ["c", config]).finally(() => Object.assign(console, { warn }));
        assert.match(printed, /m4 will take no pods/);
    });
});
