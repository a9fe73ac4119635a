import * as pulumi from "@pulumi/pulumi";
import { changeRecordAliases } from "../../migrations/3-records";
import { Bookkeeping } from "../../pulumi/bookkeeping";
import { unknownText } from "../../ssh/projectFiles";
import type { ChangeRecord } from "../previousCluster";
import type { Run } from "../run";

/**
 * Saves in the state that a run begins to change hosts, and later whether it has got to its end. The resource `changes` has the
 * number of the last such run, and `changes-ended` that of the last complete one. If they differ, the next run continues the work.
 */
export class RunRecord {
    /** Whether the engine has saved a new record. It has not if there is no change, with `--target`, or in a refresh. */
    isRecorded = false;

    /**
     * @param current that of the last run, unless this one changes something
     * @param lastComplete number of the last run that got to its end
     */
    constructor(
        private readonly run: Run,
        private readonly current: ChangeRecord,
        private readonly isNew: boolean,
        private readonly lastComplete: number,
    ) {}

    async markBegun(): Promise<void> {
        const { run, current, isNew } = this;
        if (current.attempt > 0) {
            const record = this.register("", current);
            this.isRecorded = isNew && (await run.work.saved<ChangeRecord>(record))?.attempt === current.attempt;
        }
    }

    /** A run whose beginning the engine has left out completes nothing. A preview shows what a whole run would save. */
    markComplete(): Promise<void> {
        return this.isRecorded || !this.run.work.mayConnect
            ? this.saveEnd(this.current.attempt)
            : this.markUnfinished();
    }

    markUnfinished(): Promise<void> {
        return this.saveEnd(this.lastComplete);
    }

    private async saveEnd(complete: number): Promise<void> {
        if (this.current.attempt > 0) {
            await this.run.work.saved(this.register("-ended", complete));
        }
    }

    private register(suffix: string, value: unknown): pulumi.Stash {
        const { inputs, cluster } = this.run;
        // A saved plan must allow what the run finds: it knows more inputs than its preview.
        const input = this.isNew && pulumi.runtime.isDryRun() ? unknownText : value;
        const name = `${inputs.name}-changes${suffix}`;
        return new Bookkeeping(name, { input }, { parent: cluster, aliases: changeRecordAliases(name) });
    }
}
