import { join } from "node:path";
import { cacheRoot } from "../../toolchain/cache";
import { inWords } from "../../toolchain/duration";
import { type CutsOutcome, runCuts, verdictOf } from "./cuts";
import { FaultCluster } from "./faultCluster";
import { type Cell, cellName, cellsOf } from "./matrix";
import type { Operation } from "./operations";
import { pointInWords } from "./point";
import { pointsIn, type Recording, recordingOf } from "./recording";
import { type Report, resultsOf } from "./report";
import { commitUnderTest } from "./testedCode";

/** Folder for recordings, and for logs of failed runs. */
const folder = join(cacheRoot(), "faults");
const recordings = join(folder, "recordings");

export interface CampaignOptions {
    /** Name of the hosts' lab. */
    lab: string;
    /** Whether to use recordings of earlier scripts. Default: no. */
    stale?: boolean;
    /** Stores the results of the cells. Default: they are not stored. */
    report?: Report;
}

/** Runs cells on a cluster, one after another. */
export class Campaign {
    private readonly cluster: FaultCluster;
    private readonly recordings = new Map<Operation, Recording>();
    readonly commit = commitUnderTest();

    constructor(private readonly options: CampaignOptions) {
        this.cluster = new FaultCluster(options.lab);
    }

    /** All cells of an operation. If there is no recording of the operation, it runs once without faults. */
    async cellsOf(operation: Operation): Promise<Cell[]> {
        return cellsOf(operation, pointsIn(await this.recording(operation)));
    }

    /**
     * Removes the next row from the list: the first that can begin with the cluster's current state, else the first.
     */
    takeNext(rows: Cell[][]): Cell[] {
        const { state } = this.cluster;
        const at = rows.findIndex(([{ operation }]) => operation.start !== undefined && operation.fits(state));
        return rows.splice(Math.max(at, 0), 1)[0];
    }

    /**
     * Runs cells of one operation and one fault in a row (runCuts). After a failure, new hosts are created.
     * @param enough ends the row after the current cell if it returns true. Default: the row runs to its end
     */
    async run(row: Cell[], enough = () => false): Promise<CutsOutcome> {
        const begun = Date.now();
        const name = row.length === 1 ? cellName(row[0]) : `${row[0].operation.name} · ${row[0].fault.name} · in a row`;
        process.stdout.write(`${name} … ${row.length > 1 ? "\n" : ""}`);
        const outcome = await this.outcomeOf(row, enough);
        const { struck, wrong, repairSeconds, words } = outcome;
        for (const result of resultsOf(row, outcome, this.commit)) {
            this.options.report?.add(result);
        }
        const took = inWords((Date.now() - begun) / 1000);
        const repaired = `repaired in ${Math.round(repairSeconds)} s`;
        console.log(`${verdictOf(outcome)}, cuts: ${struck.length}, ${repaired} (${took} in all)`);
        if (wrong.length > 0) {
            const evidence = join(folder, "wrong", new Date().toISOString());
            const cuts = struck.map(pointInWords).join("\n");
            await this.cluster.keepEvidence(evidence, `${name}\n${cuts}\n${wrong.join("\n")}\n\n${words}`);
            console.log(`  ${wrong.join("\n  ")}\n  see ${evidence}`);
            await this.cluster.remove();
        }
        return outcome;
    }

    /** Removes the hosts. */
    async end(): Promise<void> {
        await this.cluster.remove();
    }

    private async outcomeOf(row: Cell[], enough: () => boolean): Promise<CutsOutcome> {
        const [{ operation, fault }] = row;
        const cuts = { operation, fault, points: row.map(({ point }) => point) };
        const hear = (words: string) => row.length > 1 && console.log(`  ${new Date().toISOString()} ${words}`);
        try {
            return await runCuts(cuts, this.cluster, await this.recording(operation), { enough, hear });
        } catch (error) {
            return { struck: [], wrong: [(error as Error).message], repairSeconds: 0, words: "" };
        }
    }

    private async recording(operation: Operation): Promise<Recording> {
        const known =
            this.recordings.get(operation) ??
            (await recordingOf(operation, this.cluster, recordings, this.options.stale ?? false));
        this.recordings.set(operation, known);
        return known;
    }
}
