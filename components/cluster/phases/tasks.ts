import { clusterIsComplete } from "../../pulumi/earlyEnd";
import type { Run } from "../run";
import { beforeDeletes, type Resources } from "./beforeDeletes";
import type { Changes } from "./changes";
import { showProgress } from "./progress";

/** Work that the program does itself, without a resource. Its error fails the run, and no later task begins. */
export type Task = (run: Run, changes: Changes) => Promise<void>;

/** The tasks at the beginning and the end of a run. They run one after another. */
export class Tasks {
    private readonly lastChecks: Task[] = [];
    private readonly removals: Task[] = [];

    constructor(
        private readonly run: Run,
        private readonly changes: Changes,
    ) {}

    /** No step begins before these have ended. They also run in a preview. */
    beforeSteps(...tasks: Task[]): void {
        const { planned, work } = this.run;
        planned.beginAfter(work.start(this.runInOrder(tasks)));
    }

    /** These run when all steps have succeeded. Only then is the run recorded as complete. */
    afterSteps(...tasks: Task[]): void {
        this.lastChecks.push(...tasks);
    }

    /** These run after that record. Pulumi deletes nothing before they have ended. */
    beforeDeletes(...tasks: Task[]): void {
        this.removals.push(...tasks);
    }

    /** Shows the progress, and keeps the program from ending before the last task. @param resources all of the cluster */
    finishAfter(resources: Resources[]): Promise<void> {
        const { run, changes } = this;
        const check = (): Promise<void> => this.runInOrder(this.lastChecks);
        const finished = beforeDeletes(run, changes, resources, check, () => this.runInOrder(this.removals));
        void showProgress(run, changes);
        run.work.endWith(finished);
        clusterIsComplete(run.inputs.name, finished);
        return finished;
    }

    private async runInOrder(tasks: Task[]): Promise<void> {
        for (const task of tasks) {
            await task(this.run, this.changes);
        }
    }
}
