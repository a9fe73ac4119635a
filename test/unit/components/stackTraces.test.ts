import { strict as assert } from "node:assert";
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

    it("are omitted for errors without a message", () => {
        assert.equal(new Error().stack, "Error");
    });
});
