import { strict as assert } from "node:assert";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { projectFolder } from "../../../toolchain/projectState";
import { faults } from "../../faults/faults";
import { cellsOf } from "../../faults/matrix";
import { operations } from "../../faults/operations";
import { pageOf, Report, type Result, report, resultsOf } from "../../faults/report";

describe("fault report", () => {
    let folder: string;
    beforeEach(() => {
        folder = mkdtempSync(join(tmpdir(), "faults-report-"));
    });
    afterEach(() => rmSync(folder, { recursive: true }));

    const result = (cell: string, outcome: Result["outcome"], wrong: string[] = []): Result => ({
        ...{ cell, operation: "grow", fault: "power lost", point: `at ${cell}`, outcome, wrong },
        ...{ repairSeconds: 12, commit: "abc1234", when: "2026-11-20T00:00:00.000Z" },
    });

    it("keeps the last result of each cell, and repeats failed cells", () => {
        const file = join(folder, "new", "results.jsonl");
        assert.deepEqual(new Report(file).results(), []);
        for (const one of [
            result("a", "wrong", ["x"]),
            result("b", "ok"),
            result("a", "ok"),
            result("c", "wrong", ["y"]),
        ]) {
            new Report(file).add(one);
        }
        assert.deepEqual([...new Report(file).done("abc1234")], ["a", "b"]);
        assert.equal(new Report(file).results().length, 3);
    });

    it("counts no success of earlier code, but keeps its failures until they are repaired", () => {
        const stored = new Report(join(folder, "results.jsonl"));
        stored.add(result("a", "ok"));
        stored.add(result("b", "ok"));
        stored.add(result("c", "wrong", ["x"]));
        assert.deepEqual([...stored.done("def5678")], []);
        stored.add({ ...result("a", "ok"), commit: "def5678" });
        assert.deepEqual([...stored.done("def5678")], ["a"]);
        assert.match(pageOf(stored.results()), /^1 faults were repaired, 1 were not\.$/m);
    });

    describe("with several interruptions in a row", () => {
        const row = cellsOf(operations[1], [
            { role: "joining", step: "join", kind: "line", what: "[etcd] first" },
            { role: "joining", step: "join", kind: "line", what: "[etcd] second" },
            { role: "joining", step: "join", kind: "line", what: "[etcd] third" },
        ]).filter(({ fault }) => fault === faults[0]);
        const [first, second] = row.map(({ point }) => point);
        const shortOf = (wrong: string[], struck = [first, second]) =>
            resultsOf(row, { struck, wrong, repairSeconds: 12.3, words: "" }, "abc1234").map(
                ({ point, outcome, repairSeconds, inRow }) => ({ point, outcome, repairSeconds, inRow }),
            );

        it("lists each interruption, and the repair time with the last one", () => {
            assert.deepEqual(shortOf([]), [
                { point: 'joining: join, after "[etcd] first"', outcome: "ok", repairSeconds: undefined, inRow: 2 },
                { point: 'joining: join, after "[etcd] second"', outcome: "ok", repairSeconds: 12, inRow: 2 },
            ]);
        });

        it("reports only the last interruption if the repair fails", () => {
            assert.deepEqual(shortOf(["x"]), [
                { point: 'joining: join, after "[etcd] second"', outcome: "wrong", repairSeconds: 12, inRow: 2 },
            ]);
        });

        it("lists points that no run reaches", () => {
            assert.deepEqual(
                shortOf([], []).map(({ outcome }) => outcome),
                ["not reached", "not reached", "not reached"],
            );
        });
    });

    it("matches docs/contributing/faults.md", () => {
        const page = readFileSync(join(projectFolder, "docs", "contributing", "faults.md"), "utf8");
        assert.equal(page, pageOf(report().results()), "npm run test:faults -- --report");
    });

    it("counts the measured results, and lists only those that were not repaired", () => {
        const page = pageOf([
            result("a", "ok"),
            result("b | c", "wrong", ["first\nline", "second"]),
            result("d", "not reached"),
            { ...result("e", "ok"), repairSeconds: undefined, inRow: 7 },
        ]);
        assert.match(page, /^2 faults were repaired, 1 were not\.$/m);
        assert.match(page, /^\| repaired \| grow \|\n\| --- \| --- \|\n\| power lost \| 2, 1 not \|$/m);
        assert.match(page, /^\| grow \| power lost \| at b \\\| c \| first line; second \|$/m);
        assert.doesNotMatch(page, /\| at [ade] |abc1234|2026-/);
    });
});
