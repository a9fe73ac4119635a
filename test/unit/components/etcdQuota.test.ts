import { strict as assert } from "node:assert";
import { withQuota } from "../../support/configs/etcdQuota";
import { smallCluster } from "../../support/configs/examples";
import { register } from "../../support/engine/register";

describe("the quota of a stacked etcd", () => {
    it("reaches all masters before the first step that writes to the API server", async () => {
        const resources = await register(["c", withQuota(smallCluster(), 1)]);
        const named = (name: string) => resources.find((resource) => resource.name === name);
        for (const master of ["m1", "m2", "m3"]) {
            assert.match(named(`c-${master}-stage`)?.inputs.update, /step stage \S+ quota=1048576/);
            for (const writer of ["c-access", "c-m1-node"]) {
                assert.ok(named(writer)?.dependencies.some((urn) => urn.endsWith(`::c-${master}-stage`)));
            }
        }
    });
});
