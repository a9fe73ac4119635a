import { appendFileSync, existsSync, mkdirSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { type CutsOutcome, verdictOf } from "./cuts";
import { type Cell, cellName } from "./matrix";
import { pointInWords } from "./point";

/** Result of a cell. */
export interface Result {
    cell: string;
    operation: string;
    fault: string;
    point: string;
    outcome: "ok" | "wrong" | "not reached";
    /** Problems after the repair. */
    wrong: string[];
    /**
     * Duration of the `pulumi up` that repaired the fault. Undefined if the row was interrupted again before the
     * repair.
     */
    repairSeconds?: number;
    /** Number of interruptions in the row. */
    inRow?: number;
    /** Git commit of the tested code. */
    commit: string;
    when: string;
}

/**
 * Results of a row of cells. If the row succeeded, all its interruptions were repaired. If it failed, the cause is
 * unknown: the last cell is reported as wrong, and the others count as not run.
 */
export function resultsOf(row: Cell[], cuts: CutsOutcome, commit: string): Result[] {
    const { struck, wrong, repairSeconds } = cuts;
    const cells = struck.length > 0 ? struck.flatMap((point) => row.filter((cell) => cell.point === point)) : row;
    const outcome = verdictOf(cuts);
    const told = outcome === "wrong" ? cells.slice(-1) : cells;
    return told.map((cell) => ({
        ...{ cell: cellName(cell), operation: cell.operation.name, fault: cell.fault.name },
        ...{ point: pointInWords(cell.point), outcome, wrong },
        ...(cell === cells.at(-1) && { repairSeconds: Math.round(repairSeconds) }),
        ...(struck.length > 1 && { inRow: struck.length }),
        ...{ commit, when: new Date().toISOString() },
    }));
}

/** Stores results as lines of JSON. The last result of a cell counts. */
export class Report {
    constructor(private readonly file: string) {}

    add(result: Result): void {
        mkdirSync(dirname(this.file), { recursive: true });
        appendFileSync(this.file, `${JSON.stringify(result)}\n`);
    }

    /** The results of the code that was tested last. A failure of earlier code stays until its cell runs again. */
    results(): Result[] {
        const lines = existsSync(this.file) ? readFileSync(this.file, "utf8").trim().split("\n") : [];
        const all = lines.filter(Boolean).map((line) => JSON.parse(line) as Result);
        const last = new Map(all.map((result) => [result.cell, result]));
        return [...last.values()].filter(({ commit, outcome }) => commit === all.at(-1)?.commit || outcome === "wrong");
    }

    /** Names of the cells that need not run again on the code of this commit. */
    done(tested: string): Set<string> {
        return new Set(
            this.results()
                .filter(({ commit, outcome }) => commit === tested && outcome !== "wrong")
                .map(({ cell }) => cell),
        );
    }
}

/** Results are in git, so that a campaign can continue on another machine. */
export function report(): Report {
    return new Report(join(__dirname, "results.jsonl"));
}

/** Renders docs/contributing/faults.md. */
export function pageOf(results: Result[]): string {
    const measured = results.filter(({ outcome }) => outcome !== "not reached");
    const count = (outcome: string) => measured.filter((result) => result.outcome === outcome).length;
    return `# Fault tests

Each test causes one fault while \`pulumi up\` changes a cluster in [the lab](lab.md):

1. The fault happens at one point of the operation. Points are the commands of the steps and the phases of kubeadm.
2. If the fault needs a person, the test does that work: it switches a host on, or connects a network.
3. One \`pulumi up --yes\` repairs the cluster.
4. The state, the hosts and the cluster are compared with those of a run without a fault.

Some tests interrupt several runs in a row before the repair. With "unwritten files empty", a host that loses power also loses what its file system
has not written yet. Changes of the clock are not tested, because the lab's hosts share one clock.

## Run them

\`npm run test:faults\` runs the tests that have no result for the present code, which takes hours to days. It can be resumed.
To find the points, its first run builds the previous Kubernetes version and runs each operation on a lab cluster, even with \`--list\`.

## Results

The results are a sample of many thousands of combinations of fault and point, drawn with \`--seed NUMBER --cells NUMBER\`.
The table counts only the version that was tested last, which [results.jsonl](../../test/faults/results.jsonl) names. **It says nothing about later changes of the steps.**

${count("ok")} faults were repaired, ${count("wrong")} were not.

${overview(measured)}
${failures(measured)}`;
}

/** Table with the number of successful and failed cells for each fault and operation. */
function overview(results: Result[]): string {
    const operations = [...new Set(results.map(({ operation }) => operation))].sort();
    const faults = [...new Set(results.map(({ fault }) => fault))].sort();
    const countOf = (operation: string, fault: string) => {
        const of = results.filter((result) => result.operation === operation && result.fault === fault);
        const wrong = of.filter(({ outcome }) => outcome === "wrong").length;
        return [of.length - wrong || "", wrong > 0 ? `${wrong} not` : ""].filter(Boolean).join(", ");
    };
    const rows = faults.map((fault) => [fault, ...operations.map((operation) => countOf(operation, fault))]);
    return [["repaired", ...operations], ["", ...operations].map(() => "---"), ...rows].map(tableRow).join("\n");
}

/** Section with the faults that were not repaired. Empty if there are none. */
function failures(results: Result[]): string {
    const rows = results
        .filter(({ outcome }) => outcome === "wrong")
        .map(({ operation, fault, point, wrong }) =>
            tableRow([operation, fault, point, wrong.join("; ").replace(/\s+/g, " ").slice(0, 200)]),
        );
    const head = "\n## Not repaired\n\n| operation | fault | point | problem |\n|---|---|---|---|";
    return rows.length === 0 ? "" : `${[head, ...rows.sort()].join("\n")}\n`;
}

function tableRow(cells: string[]): string {
    return `| ${cells.map((cell) => cell.replaceAll("|", "\\|")).join(" | ")} |`;
}
