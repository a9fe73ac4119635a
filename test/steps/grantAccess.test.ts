import { strict as assert } from "node:assert";
import { oneMaster, onStacked } from "../support/steps/situations";

describe("grant-access", () => {
    it("lets the API server build its schema, before the Kubernetes plugin asks for it", async () => {
        const cluster = await oneMaster();
        await cluster.run(...onStacked("m1", "grant-access"));
        assert.ok(cluster.list(".").includes("schema"));
    });
});
