import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { projectFolder } from "../../toolchain/projectState";
import type { Attempts } from "./attempts";
import { labLimitOf } from "./labLimits";

/** The last complete run of the conformance cases. */
export interface ConformanceRun {
    commit: string;
    /** YYYY-MM-DD. */
    date: string;
    kubernetes: string;
    cases: number;
    /** Cases that have passed, but not at the first attempt. */
    repeated: { name: string; attempts: number }[];
    notPassed: string[];
}

const file = join(projectFolder, "docs", "measurements", "conformance.json");

export function outcomeOf(
    names: string[],
    attempts: Attempts,
): Pick<ConformanceRun, "cases" | "repeated" | "notPassed"> {
    return {
        cases: names.length,
        repeated: names
            .filter((name) => attempts.passed(name) && attempts.of(name)[0].failure)
            .map((name) => ({ name, attempts: attempts.of(name).length })),
        notPassed: names.filter((name) => !attempts.passed(name)),
    };
}

export function recordRun(run: ConformanceRun): void {
    writeFileSync(file, `${JSON.stringify(run, null, 2)}\n`);
}

export function recordedRun(): ConformanceRun | undefined {
    return existsSync(file) ? JSON.parse(readFileSync(file, "utf8")) : undefined;
}

/** The result in Markdown, for docs/contributing/conformance.md. */
export function resultInWords(run: ConformanceRun | undefined): string {
    if (!run) {
        return "No complete run is recorded.";
    }
    const { kubernetes, cases, repeated, notPassed } = run;
    const short = (name: string) => name.replace(/ \[[^\]]*\]/g, "");
    const rows = notPassed.map((name) => `| ${short(name)} | ${labLimitOf(name) ?? "**unknown**"} |`);
    return [
        `**${cases - notPassed.length} of the ${cases} cases** of Kubernetes ${kubernetes} pass.`,
        ...(repeated.length > 0
            ? [
                  "",
                  "These failed first, and passed when they ran alone:",
                  "",
                  ...repeated.map(({ name, attempts }) => `- ${short(name)} (attempt ${attempts})`),
              ]
            : []),
        ...(rows.length > 0 ? ["", "| not passed | cause |", "|---|---|", ...rows] : []),
    ].join("\n");
}
