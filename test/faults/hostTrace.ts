import { existsSync, mkdirSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import type { Lab } from "../../lab/lab";
import { initOf } from "../../lab/power";
import { type Point, phaseOf } from "./point";

const script = "/usr/local/lib/kubeadm-ha-faults.sh";
const folder = "/run/kubeadm-ha-faults";
const logs = "/var/log/kubeadm-ha";
/** Interval between two checks of a host for expected points. */
const lookEveryMs = 5;

/** Records what steps on a lab host do, and stops them at points. Needs no resources on the host while it is off. */
export class HostTrace {
    /** Folder on the host for the current run of the engine. */
    private watched = "";
    private awaited: Point[] = [];
    /** Length of each step's log at the start of the recording. */
    private logLengths = new Map<string, number>();

    constructor(
        private readonly lab: Lab,
        readonly host: string,
    ) {}

    /** Makes sshd set the trace script for bash on this host. The setting persists across reboots. */
    async install(): Promise<void> {
        const setting = "/etc/ssh/sshd_config.d/kubeadm-ha-faults.conf";
        await this.lab.ssh(
            this.host,
            `[ -e ${setting} ] || { cat > ${script}; echo 'SetEnv BASH_ENV=${script}' > ${setting}; systemctl reload ssh; }`,
            { stdin: readFileSync(join(__dirname, "trace.sh"), "utf8") },
        );
    }

    /**
     * Process ID of the host's init process on this machine. It changes with each boot. Undefined if the host is off.
     */
    init(): number | undefined {
        return initOf({ lab: this.lab.name, folder: this.lab.folder, host: this.host });
    }

    /** Records the commands of steps that begin from now on, and stops at the first of these points. */
    begin(points: Point[] = []): void {
        this.end();
        this.awaited = points;
        this.logLengths = new Map(this.steps().map((step) => [step, this.log(step).length]));
        this.watched = join(folder, String(Date.now()));
        mkdirSync(this.path(this.watched), { recursive: true });
        const armed = points.filter(({ kind }) => kind === "command").map(({ step, what }) => `${step}|${what}\n`);
        writeFileSync(this.path(join(this.watched, "armed")), armed.join(""));
        writeFileSync(this.path(join(folder, "watched")), `${this.watched}\n`);
    }

    /** Stops the recording. Stopped steps continue. */
    end(): void {
        if (this.init() !== undefined && existsSync(this.path(folder))) {
            // A step that still runs would create its trace again in the middle of the removal.
            const ended = this.path(`${folder}.ended`);
            renameSync(this.path(folder), ended);
            rmSync(ended, { recursive: true, force: true, maxRetries: 3 });
        }
    }

    /** Recorded commands, in order. */
    commands(): string[] {
        return this.read(join(this.watched, "trace")).split("\n");
    }

    /** Names of the steps that have a log on this host. */
    steps(): string[] {
        const path = this.path(logs);
        return existsSync(path) ? readdirSync(path).map((file) => file.replace(/\.log$/, "")) : [];
    }

    /** Lines that a step has logged since the recording began. */
    logged(step: string): string[] {
        return this.log(step)
            .slice(this.logLengths.get(step) ?? 0)
            .split("\n");
    }

    /**
     * Expected point that the host has reached: a command before which the step waits for `release`, or a logged line.
     */
    reached(): Point | undefined {
        const stopped = this.read(join(this.watched, "reached", "point")).replace(/\n$/, "");
        const steps = new Set(this.awaited.filter(({ kind }) => kind === "line").map(({ step }) => step));
        const phases = new Set(
            [...steps].flatMap((step) => this.saidSinceBegin(step).map((line) => `${step}|${phaseOf(line)}`)),
        );
        return this.awaited.find(({ kind, step, what }) =>
            kind === "command" ? stopped === `${step}|${what}` : phases.has(`${step}|${what}`),
        );
    }

    release(): void {
        if (this.init() !== undefined && existsSync(this.path(this.watched))) {
            writeFileSync(this.path(join(this.watched, "go")), "");
        }
    }

    /**
     * Lines that a step has logged since it began, without those of a step from an earlier run that still continues.
     */
    private saidSinceBegin(step: string): string[] {
        const lines = this.logged(step);
        const begin = lines.findIndex((line) => line.endsWith(` --- ${step} begins`));
        return begin < 0 ? [] : lines.slice(begin);
    }

    private log(step: string): string {
        return this.read(join(logs, `${step}.log`));
    }

    private read(file: string): string {
        const path = this.path(file);
        return existsSync(path) ? readFileSync(path, "utf8") : "";
    }

    /** Path on this machine to a file of the host. It works even if the host's network is disconnected. */
    private path(file: string): string {
        return `/proc/${this.init()}/root${file}`;
    }
}

/** Waits until a host reaches one of its expected points. Undefined if the run ends first. */
export async function firstReached(
    traces: HostTrace[],
    end: AbortSignal,
): Promise<{ trace: HostTrace; point: Point } | undefined> {
    while (!end.aborted) {
        for (const trace of traces) {
            const point = trace.reached();
            if (point) {
                return { trace, point };
            }
        }
        await sleep(lookEveryMs);
    }
    return undefined;
}
