import { availableParallelism } from "node:os";
import { inWords } from "./duration";

/** A compilation that counts for the estimate. */
export interface Stage {
    begin(): void;
    end(): void;
}

interface Planned {
    title: string;
    /** Seconds that it would take with this many cores of the machine on which it was measured. */
    expected: number;
    began?: number;
    took?: number;
}

/** Until about this much work is done, the estimate trusts the recorded costs more than this machine's pace. */
const trustedSeconds = 60;

/** Knows what is being made, and estimates the rest. */
export class Progress {
    private readonly stages: Planned[] = [];
    private readonly unfinished: Set<string>;
    private readonly started: number;

    /** @param now returns the time in seconds */
    constructor(
        pieces: string[],
        private readonly cores: number = availableParallelism(),
        private readonly now: () => number = () => performance.now() / 1000,
    ) {
        this.unfinished = new Set(pieces);
        this.started = now();
    }

    plan(title: string, cpuSeconds: number): Stage {
        const stage: Planned = { title, expected: cpuSeconds / this.cores };
        this.stages.push(stage);
        return {
            begin: () => {
                stage.began = this.now();
            },
            end: () => {
                stage.took = this.spentOn(stage);
            },
        };
    }

    finish(piece: string): void {
        this.unfinished.delete(piece);
    }

    /** Returns the progress line. It has an estimate only while compilations remain: the network's pace is unknown. */
    line(): string {
        const spent = inWords(this.now() - this.started);
        const open = this.stages.filter(({ took }) => took === undefined);
        if (open.length === 0) {
            return `${spent}: making ${[...this.unfinished].join(", ")}`;
        }
        const running = open.find(({ began }) => began !== undefined);
        const count = `${this.stages.length - open.length + 1}/${this.stages.length}`;
        const doing = running ? `compiling ${running.title} (${count})` : "preparing to compile";
        return `${spent}: ${doing}, about ${Math.ceil(this.secondsFor(open) / 60)} min left`;
    }

    private secondsFor(open: Planned[]): number {
        // A stage that came from the compile cache says nothing about the pace, and one that is overdue does.
        const telling = this.stages.filter(
            (stage) => this.spentOn(stage) > stage.expected / (open.includes(stage) ? 1 : 4),
        );
        const pace =
            (trustedSeconds + sum(telling.map((stage) => this.spentOn(stage)))) /
            (trustedSeconds + sum(telling.map(({ expected }) => expected)));
        return sum(open.map((stage) => Math.max(stage.expected * pace - this.spentOn(stage), 1)));
    }

    private spentOn({ began, took }: Planned): number {
        return took ?? (began === undefined ? 0 : this.now() - began);
    }
}

function sum(numbers: number[]): number {
    return numbers.reduce((total, each) => total + each, 0);
}
