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

/** The ends of the range assume these multiples of the recorded costs. Whole builds have had 1.2 to 4.8. */
const assumedPaces = [1, 5];

/**
 * Until this much work is done, the assumed paces count more than the measured one. The first stage alone misleads: it
 * shares the cores with downloads and with the lab's root file system.
 */
const assumedCpuSeconds = 600;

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
        const [least, most] = assumedPaces.map((assumed) => Math.ceil(this.secondsFor(open, assumed) / 60));
        return `${spent}: ${doing}, ${least === most ? "about" : `${least} to`} ${most} min left`;
    }

    private secondsFor(open: Planned[], assumedPace: number): number {
        // A stage that came from the compile cache says nothing about the pace.
        const ended = this.stages.filter(({ took = 0, expected }) => took > expected / 4);
        const running = open.filter(({ began }) => began !== undefined);
        // A running stage can show that the machine is slower, but not that it is faster.
        const pace = Math.max(this.paceOf(ended, assumedPace), this.paceOf([...ended, ...running], assumedPace));
        return sum(open.map((stage) => Math.max(stage.expected * pace - this.spentOn(stage), 1)));
    }

    private paceOf(measured: Planned[], assumedPace: number): number {
        const weight = assumedCpuSeconds / this.cores;
        return (
            (weight * assumedPace + sum(measured.map((stage) => this.spentOn(stage)))) /
            (weight + sum(measured.map(({ expected }) => expected)))
        );
    }

    private spentOn({ began, took }: Planned): number {
        return took ?? (began === undefined ? 0 : this.now() - began);
    }
}

function sum(numbers: number[]): number {
    return numbers.reduce((total, each) => total + each, 0);
}
