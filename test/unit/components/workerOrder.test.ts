import { strict as assert } from "node:assert";
import { hostKey, smallCluster } from "../../support/configs/examples";
import { register } from "../../support/engine/register";

describe("the order in which nodes are changed", () => {
    it("has workers after all masters, at most upgrade.maxUnavailable at a time", async () => {
        const [m1, m2] = smallCluster().masters;
        const workers = [1, 2, 3, 4, 5].map((number) => ({ name: `w${number}`, host: `192.0.2.2${number}`, hostKey }));
        const config = smallCluster({ masters: [m2, m1], workers, upgrade: { maxUnavailable: 2 } });
        const nodeOf = (name: string) =>
            /\bc-(\w+)-node$/.exec(name)?.[1] ?? /\bc-(?:kubeadm|masters)-(addons|ready)$/.exec(name)?.[1];
        const after = (await register(["c", config])).flatMap(({ name, dependencies }) => {
            const earlier = dependencies.flatMap((urn) => nodeOf(urn) ?? []);
            return nodeOf(name) ? [`${nodeOf(name)} after ${earlier.sort().join(", ")}`] : [];
        });
        assert.deepEqual(after.sort(), [
            "addons after m1, m2",
            "m1 after ",
            "m2 after m1",
            "ready after m1, m2",
            "w1 after addons, ready",
            "w2 after addons, ready",
            "w3 after addons, ready, w1",
            "w4 after addons, ready, w2",
            "w5 after addons, ready, w3",
        ]);
    });
});
