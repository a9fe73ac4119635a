import { strict as assert } from "node:assert";
import * as pulumi from "@pulumi/pulumi";
import "../../../components/cluster/cluster";
import { traceErrorsOnly } from "../../../components/pulumi/stackTraces";

describe("stack traces", () => {
    const before = Error.prepareStackTrace;
    beforeEach(() => traceErrorsOnly());
    afterEach(() => {
        Error.prepareStackTrace = before;
    });

    it("exist for errors with a message", () => {
        assert.match(new Error("no such host").stack ?? "", /^Error: no such host\n {4}at .*stackTraces\.test/);
    });

    it("have no path of the SDK on which Node.js loops when the SDK reports the error", async () => {
        const { stack = "" } = await new Promise<Error>((resolve) =>
            pulumi.output(1).apply(() => resolve(new Error("no"))),
        );
        assert.match(stack, /node_modules\/@pulumi\/pulumi\/output\.ts:/);
        assert.doesNotMatch(stack, /node_modules\/@[^/\n]*$/m);
    });

    it("are omitted for errors without a message", () => {
        assert.equal(new Error().stack, "Error");
    });
});
