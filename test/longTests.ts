import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { projectFolder } from "../toolchain/projectState";
import { labLimitOf } from "./conformance/labLimits";
import { recordedRun } from "./conformance/record";
import { report } from "./faults/report";
import { whyFaultsAreStale } from "./faults/testedCode";
import { productCode } from "./productCode";
import { filesOf, scenarios } from "./scenarios";
import { mocha, type Stage } from "./stages";
import { changedSince, git } from "./support/git";

/** The last run of a test file on clusters, with its @long tests. */
export interface LongTest {
    /** Of a scenario. */
    name: string;
    /** The commit that was tested. */
    commit: string;
    /** YYYY-MM-DD. */
    date: string;
    minutes: number;
    passed: number;
    failed: number;
    /** Writes by clients during the tests. */
    writes: number;
}

const file = join(projectFolder, "docs", "measurements", "long-tests.json");

export const longTests = Object.keys(scenarios);

/** They download their images, unless CNI_FOLDER has them. */
const needInternet = ["calico"];

/** Runs a scenario, a part or a group in full. Records the result of a scenario. */
export function longTest(name: string): Stage {
    return {
        title: name,
        run: async () => {
            const started = Date.now();
            const commit = git("rev-parse", "--short", "HEAD");
            let writes = 0;
            const count = await mocha(name, filesOf(name).map(pathOf), {
                heard: (output) => {
                    writes = [...output.matchAll(/\((\d+) writes/g)].reduce(
                        (sum, [, number]) => sum + Number(number),
                        0,
                    );
                },
            }).run();
            const { passed, failed } = count;
            const minutes = Math.ceil((Date.now() - started) / 60_000);
            const date = new Date().toISOString().slice(0, 10);
            if (longTests.includes(name)) {
                record({ name, commit, date, minutes, passed, failed, writes });
            }
            return count;
        },
    };
}

/** The recorded results, by name. */
export function recorded(): LongTest[] {
    return existsSync(file) ? JSON.parse(readFileSync(file, "utf8")) : [];
}

/**
 * The tests that never ran in full, have failed, or have run with other product code, with the reasons. A test that needs
 * the internet may have no result.
 */
export function staleTests(
    results = recorded(),
    conformance = recordedRun(),
    faults = report().results(),
): Map<string, string[]> {
    const changed = (commit: string | undefined) => (commit ? changedSince(commit, productCode) : ["(no result)"]);
    const reasons = longTests.map((name): [string, string[]] => {
        const result = results.find((one) => one.name === name);
        if (!result && needInternet.includes(name)) {
            return [name, []];
        }
        return [name, result?.failed ? ["(failed)"] : changed(result?.commit)];
    });
    const failed = conformance?.notPassed.some((name) => !labLimitOf(name));
    reasons.push(["test:conformance", failed ? ["(failed)"] : changed(conformance?.commit)]);
    reasons.push(["test:faults", whyFaultsAreStale(faults)]);
    return new Map(reasons.filter(([, words]) => words.length > 0));
}

/** All tests with their results as a Markdown table, for docs/contributing/long-tests.md. */
export function resultTable(results: LongTest[]): string {
    const rows = Object.entries(scenarios).map(([name, scenario]) => {
        const result = results.find((one) => one.name === name);
        const none = needInternet.includes(name) ? "not run: needs the internet" : "none recorded";
        return `| \`${name}\` | ${scenario} | ${result ? formatResult(result) : `${none} | |`} |`;
    });
    return ["| name | scenario | tests passed | writes | minutes |", "|---|---|---|---|---|", ...rows].join("\n");
}

function formatResult({ passed, failed, writes, minutes }: LongTest): string {
    return `${passed}${failed > 0 ? `, **${failed} failed**` : ""} | ${writes || "–"} | ${minutes}`;
}

function record(result: LongTest): void {
    const others = recorded().filter(({ name }) => name !== result.name);
    const all = [...others, result].sort((one, other) => one.name.localeCompare(other.name, "en"));
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, `${JSON.stringify(all, null, 2)}\n`);
}

function pathOf(name: string): string {
    return join("test", "cluster", `${basename(name)}.test.ts`);
}
