import { strict as assert } from "node:assert";
import { oneMaster, onStacked } from "../support/steps/situations";

describe("grant-access", () => {
    it("lets the API server build its schema in the format that the Kubernetes plugin asks for", async () => {
        const cluster = await oneMaster();
        await cluster.run(...onStacked("m1", "grant-access"));
        assert.ok(cluster.list(".").includes("protobuf-schema"));
    });
});
