import { readdirSync, readFileSync } from "node:fs";

/** Clock ticks per second in /proc. They are the same on every Linux. */
const ticks = 100;

const sampleEvery = 100;

/** A new process may still become another program. After this number of samples, it is taken to stay what it is. */
const settled = 5;

/** What a process is chosen by. */
export interface Candidate {
    /** The first 15 characters of its program's name. */
    name: string;
    session: number;
}

interface Process {
    program: string;
    written: number;
    cpu: number;
}

/** Measures the chosen processes of this machine until it is stopped. It misses those that end between two samples. */
export class ProcessSampler {
    private readonly processes = new Map<string, Process>();
    private readonly rejections = new Map<string, number>();
    private readonly timer = setInterval(() => this.look(), sampleEvery);

    constructor(private readonly isChosen: (candidate: Candidate) => boolean) {}

    stop(): void {
        clearInterval(this.timer);
    }

    /** Returns the most bytes that one of the program's processes has written. */
    written(program: string): number {
        return Math.max(0, ...this.of(program).map(({ written }) => written));
    }

    /** Returns the CPU seconds by program. */
    cpu(): Map<string, number> {
        const programs = new Set([...this.processes.values()].map(({ program }) => program));
        return new Map(
            [...programs].map((program) => [program, this.of(program).reduce((sum, { cpu }) => sum + cpu, 0)]),
        );
    }

    private look(): void {
        for (const pid of readdirSync("/proc")) {
            if (/^\d+$/.test(pid) && (this.rejections.get(pid) ?? 0) < settled) {
                try {
                    this.lookAt(pid);
                } catch {
                    // It has just ended.
                }
            }
        }
    }

    private lookAt(pid: string): void {
        const stat = readFileSync(`/proc/${pid}/stat`, "utf8");
        const name = stat.slice(stat.indexOf("(") + 1, stat.lastIndexOf(")"));
        // After the program's name: state, parent, group, session … The times of user and system are the 12th and 13th.
        const fields = stat.slice(stat.lastIndexOf(")") + 2).split(" ");
        if (!this.isChosen({ name, session: Number(fields[3]) })) {
            this.rejections.set(pid, (this.rejections.get(pid) ?? 0) + 1);
            return;
        }
        const [command] = readFileSync(`/proc/${pid}/cmdline`, "utf8").split("\0");
        if (command === "") {
            return; // It has ended, but its parent has not read its status yet.
        }
        const program = command.split("/").pop() as string;
        const cpu = (Number(fields[11]) + Number(fields[12])) / ticks;
        const [, written = "0"] = /^wchar: (\d+)$/m.exec(readFileSync(`/proc/${pid}/io`, "utf8")) ?? [];
        this.processes.set(pid, { program, written: Number(written), cpu });
    }

    private of(program: string): Process[] {
        return [...this.processes.values()].filter((process) => process.program === program);
    }
}
