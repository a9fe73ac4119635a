import { strict as assert } from "node:assert";
import * as pulumi from "@pulumi/pulumi";
import { stepsNotExcluded } from "../../../components/cluster/work/excludedSteps";

describe("hosts that do not answer", () => {
    const hosts = Array.from({ length: 300 }, (_, index) => ({
        name: `w${index}`,
        steps: [{ name: `w${index}-host` }, { name: `w${index}-node` }],
        deleted: [],
    }));

    /** The engine creates no resource that `--exclude` matches. */
    async function probe(excluded: RegExp) {
        const created: string[] = [];
        const saved = async (record) => {
            const name = (await record.urn.promise()).replace(/.*Stash::/, "");
            return excluded.test(name) ? undefined : created.push(name) && 1;
        };
        const remaining = await stepsNotExcluded(hosts, 1, { inputs: { name: "c" }, work: { saved } });
        return { remaining, created };
    }

    before(() => pulumi.runtime.setMocks({ newResource: () => ({ id: "id", state: {} }), call: () => ({}) }));

    it("leave no record in the state if all their steps are excluded", async () => {
        assert.deepEqual(await probe(/-(host|node)$/), { remaining: new Map(), created: [] });
    });

    it("leave the records of only one host otherwise, because Pulumi writes the whole state for each", async () => {
        const { remaining, created } = await probe(/-w0-|-w1-node/);
        assert.deepEqual(created, ["unreachable::c-w1-host", "c-w1-unreachable"]);
        assert.equal(remaining.size, 299);
        assert.deepEqual(remaining.get("w1"), ["c-w1-host"]);
        assert.deepEqual(remaining.get("w2"), ["c-w2-host", "c-w2-node"]);
    });
});
