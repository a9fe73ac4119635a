// The process that players.ts starts. It plays one story after another.
import { isDeepStrictEqual } from "node:util";
import { type Advice, adviceIn, edits, type StackFile, savedFile, takeBack, takenBack } from "./edits";
import { errorIn } from "./invariants";
import { Simulation } from "./simulation";
import { inWords, type Run, type Story } from "./stories";

export interface Outcome {
    story: Story;
    /** Empty if the story keeps the invariants. It ends with the first run that does not. */
    faults: string[];
    runs: ({ words: string } & Awaited<ReturnType<Simulation["up"]>>)[];
    seconds: number;
}

const simulation = new Simulation();

class User {
    readonly runs: Outcome["runs"] = [];
    faults: string[] = [];
    private file: StackFile = savedFile;
    private beforeEdit = this.file;
    /** The stack file of the last run that has ended with 0. */
    private reached = this.file;

    async play(story: Story) {
        for (const run of story) {
            // After a success, the empty preview has shown that a repetition does nothing.
            if (this.faults.length === 0 && (run.edits.length > 0 || !this.isDone)) {
                await this.up(run, this.edited(run.edits));
            }
        }
        for (let tries = 0; this.faults.length === 0 && !this.isDone; tries++) {
            const { output, hasRepaired } = this.runs.at(-1);
            const repetition: Advice = hasRepaired ? { words: "repeats the run after the repair" } : undefined;
            const advice = tries < 4 ? (adviceIn(output) ?? repetition ?? this.giveUpRefusedEdit()) : undefined;
            if (advice) {
                const file = structuredClone(this.file);
                await (advice.replicas && simulation.scaleApplication(advice.replicas));
                if (advice.refreshes) {
                    await simulation.refresh(file);
                }
                await this.up({ edits: [advice.words], flags: advice.flags }, advice.edit?.(file) ?? file);
            } else {
                this.faults = [`no edit that the error names leads to success: ${errorIn(output)}`];
            }
        }
    }

    private get isDone() {
        return this.runs.at(-1)?.isComplete ?? true;
    }

    /** An edit that is refused before anything changes needs no advice. */
    private giveUpRefusedEdit(): Advice | undefined {
        const { moments, output } = this.runs.at(-1);
        const hasCrashed = /TypeError|unhandled exception|integrity/.test(output);
        // Without a preview, the program creates its new machines before the cluster can refuse.
        const isEarly =
            /(nothing|No host) was changed/.test(output) && moments.every((one) => one.endsWith("machine create"));
        const isRefused =
            (moments.length === 0 || isEarly) && !hasCrashed && !isDeepStrictEqual(this.file, this.reached);
        return isRefused ? { words: "gives that up", edit: (file) => takenBack(file, this.reached) } : undefined;
    }

    private edited(names: string[]) {
        const file = names.includes(takeBack) ? takenBack(this.file, this.beforeEdit) : structuredClone(this.file);
        for (const name of names) {
            edits[name]?.(file);
        }
        return file;
    }

    private async up(run: Run, file: StackFile) {
        if (!isDeepStrictEqual(file, this.file)) {
            [this.beforeEdit, this.file] = [this.file, file];
        }
        const result = await simulation.up(run, file, this.reached);
        this.reached = result.isComplete ? file : this.reached;
        this.faults = result.faults;
        this.runs.push({ words: inWords(run), ...result });
    }
}

const started = simulation.start(process.argv[2] || undefined);
process.on("disconnect", () => process.exit());
process.on("message", async (story: Story) => {
    await started;
    const began = Date.now();
    await simulation.restore();
    const user = new User();
    await user.play(story);
    process.send({ story, runs: user.runs, faults: user.faults, seconds: (Date.now() - began) / 1000 });
});
