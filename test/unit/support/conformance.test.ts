import { strict as assert } from "node:assert";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setImmediate as nextTurn } from "node:timers/promises";
import { Attempts } from "../../conformance/attempts";
import { outcomeOf, resultInWords } from "../../conformance/record";
import { runOnce } from "../../conformance/schedule";
import { attemptsOf } from "../../conformance/suite";
import { staleTests } from "../../longTests";
import { git } from "../../support/git";

describe("the run of the conformance cases", () => {
    const names = Array.from({ length: 60 }, (_, at) => `case ${at}${at % 5 === 0 ? " [Serial]" : ""}`);
    let folder: string;
    before(() => {
        folder = mkdtempSync(join(tmpdir(), "conformance-"));
    });
    after(() => rmSync(folder, { recursive: true }));

    it("runs each case once, and a serial one beside no other", async () => {
        const heard: string[] = [];
        const beside = new Map<string, number>();
        let running = 0;
        await runOnce(names, {
            run: async (batch) => {
                running++;
                await nextTurn();
                for (const name of batch) {
                    beside.set(name, running - 1);
                }
                running--;
                return batch.map((name) => ({ name, seconds: 1 }));
            },
            heard: ({ name }) => heard.push(name),
        });
        assert.deepEqual(heard.sort(), [...names].sort());
        assert.ok(names.every((name) => !name.includes("[Serial]") || beside.get(name) === 0));
        assert.ok(Math.max(...beside.values()) > 0);
    });

    it("starts nothing after it was stopped", async () => {
        const stop = new AbortController();
        let starts = 0;
        const run = async () => {
            starts++;
            stop.abort();
            return [];
        };
        await runOnce(names, { run, heard: () => {}, signal: stop.signal });
        assert.equal(starts, 1);
    });

    it("continues from the results of the same code only", () => {
        const file = join(folder, "attempts");
        const first = new Attempts(file, "one");
        first.add({ name: "a", seconds: 1 });
        first.add({ name: "b", seconds: 1, failure: "slow" });
        first.add({ name: "b", seconds: 1 });
        first.add({ name: "c", seconds: 1, failure: "broken" });
        const outcome = outcomeOf(["a", "b", "c"], new Attempts(file, "one"));
        assert.deepEqual(outcome, { cases: 3, repeated: [{ name: "b", attempts: 2 }], notPassed: ["c"] });
        assert.equal(new Attempts(file, "two").passed("a"), false);
        const words = resultInWords({ commit: "", date: "", kubernetes: "1.37.2", ...outcome });
        assert.match(words, /2 of the 3 cases[\s\S]*- b \(attempt 2\)\n[\s\S]*\| c \| \*\*unknown\*\* \|/);
    });

    it("takes no case for passed that the suite has skipped or has not reached", () => {
        const spec = (LeafNodeText: string, State: string) => ({
            ContainerHierarchyTexts: ["[sig-a] Pods"],
            LeafNodeText,
            State,
            RunTime: 2e9,
        });
        const asked = ["run", "wait", "end"].map((text) => `[sig-a] Pods ${text}`);
        const attempts = attemptsOf(asked, [spec("run", "passed"), spec("wait", "skipped")], "no nodes");
        assert.deepEqual(
            attempts.map(({ failure }) => failure?.endsWith("no nodes")),
            [undefined, true, true],
        );
    });
});

describe("stale long tests", () => {
    const result = { commit: "HEAD", date: "", minutes: 1, passed: 1, failed: 0, writes: 0 };

    it("include one that has failed, and one without a result unless it needs the internet", () => {
        const stale = staleTests([{ ...result, name: "features", failed: 1 }]);
        assert.deepEqual(
            ["features", "lifeCycle", "calico"].map((name) => stale.get(name)),
            [["(failed)"], ["(no result)"], undefined],
        );
    });

    it("include each one that has run with other product code, whichever file differs", () => {
        const commit = git("hash-object", "-t", "tree", "/dev/null");
        const stale = staleTests(["features", "lifeCycle"].map((name) => ({ ...result, name, commit })));
        assert.deepEqual(stale.get("features"), stale.get("lifeCycle"));
        assert.ok(["index.ts", "hosts/steps/maintain.sh"].every((file) => stale.get("lifeCycle").includes(file)));
        assert.ok(!stale.get("lifeCycle").some((file) => /^test\/|\.md$/.test(file)));
    });

    it("include one whose commit this clone does not have", () => {
        const stale = staleTests([{ ...result, name: "features", commit: "00000001" }]);
        assert.deepEqual(stale.get("features"), ["(unknown commit 00000001)"]);
    });

    it("include the conformance cases if one has failed for an unknown reason", () => {
        const run = { commit: "HEAD", date: "", kubernetes: "", cases: 1, repeated: [], notPassed: ["a"] };
        assert.deepEqual(staleTests([], run).get("test:conformance"), ["(failed)"]);
    });

    it("include the fault tests unless 10 faults were repaired on committed code, and none failed", () => {
        const reasons = (faults) => staleTests([], undefined, faults).get("test:faults");
        const repaired = (count, commit = "HEAD") => Array(count).fill({ outcome: "ok", commit });
        assert.deepEqual(reasons([...repaired(9), { outcome: "not reached" }]), ["(9 of 10 results)"]);
        assert.deepEqual(reasons([...repaired(10), { outcome: "wrong" }]), ["(failed)"]);
        assert.deepEqual(reasons(repaired(10, "abc1234-dirty")), ["(ran on uncommitted code)"]);
        const emptyTree = git("hash-object", "-t", "tree", "/dev/null");
        assert.ok(reasons(repaired(10, emptyTree)).includes("hosts/step"));
    });
});
