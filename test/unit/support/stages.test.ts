import { strict as assert } from "node:assert";
import { failureReport } from "../../stages";

describe("report of a failed stage", () => {
    it("has the beginning of each of mocha's failures", () => {
        const output = `    1) one\n\n  3 passing\n  2 failing\n\n  1) one:\n  Error: first\n${"noise\n".repeat(500)}\n  2) two:\n  Error: second\n`;
        const report = failureReport(output);
        assert.match(report, /^ {2}1\) one:\n {2}Error: first.*2\) two:\n {2}Error: second/s);
        assert.ok(report.length < output.length / 5);
    });

    it("has the end of any other output", () => {
        assert.match(failureReport(`first\n${"noise\n".repeat(500)}last\n`), /^noise.*last$/s);
    });
});
