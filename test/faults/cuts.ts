import { whatIsWrong } from "./checks";
import { EngineRun } from "./engineRun";
import { type FaultCluster, upLimitSeconds } from "./faultCluster";
import { type Fault, patience, type Scene } from "./faults";
import { firstReached, type HostTrace } from "./hostTrace";
import { type Operation, rolesOf } from "./operations";
import { type HostRole, type Point, pointInWords } from "./point";
import type { Recording } from "./recording";

/** One operation, and the fault that interrupts it. */
export interface Cuts {
    operation: Operation;
    fault: Fault;
    /** Points at which the fault occurs, once each, on the first host of the role that reaches the point. */
    points: Point[];
}

export interface CutsOutcome {
    /** Points at which the fault has occurred, in order. */
    struck: Point[];
    wrong: string[];
    /** Duration of the last run, which was not interrupted. */
    repairSeconds: number;
    /** Output of all runs of the engine. */
    words: string;
}

/** Summarizes the outcome of the interruptions. */
export function verdictOf({ struck, wrong }: CutsOutcome): "ok" | "wrong" | "not reached" {
    if (wrong.length > 0) {
        return "wrong";
    }
    return struck.length > 0 ? "ok" : "not reached";
}

/** Observer of the interruptions. */
export interface Bystander {
    /** Whether to stop interrupting further runs. */
    enough(): boolean;
    /** Called at each interruption. */
    hear(words: string): void;
}

/** Time limit of a run after a fault. The time limits of kubeadm and of a lost connection are much shorter. */
const cutRunLimitSeconds = 1200;

/**
 * Repeats an operation. Each `pulumi up --yes` is interrupted at the first point that it reaches and that has not been
 * used yet. Then repairs that need a person are made. The first run that reaches no more points repairs the rest, and
 * the result is checked.
 */
export async function runCuts(
    { operation, fault, points }: Cuts,
    cluster: FaultCluster,
    recording: Recording,
    { enough, hear }: Bystander,
): Promise<CutsOutcome> {
    if (operation.start === undefined || !operation.fits(cluster.state)) {
        await cluster.bringTo(operation.start);
    }
    const from = cluster.state;
    const target = operation.target(from);
    const roles = rolesOf(from, target);
    if (from) {
        cluster.write();
    }
    // The state of the cluster is unknown until it is repaired.
    cluster.state = undefined;
    cluster.declare(target);
    const outcome: CutsOutcome = { struck: [], wrong: [], repairSeconds: 0, words: "" };
    const reach = (host: string, point: Point) => {
        outcome.struck.push(point);
        hear(`${host}, ${pointInWords(point)}`);
    };
    const stage: Stage = { cluster, roles, traces: cluster.hosts.map((host) => cluster.trace(host)), reach };
    try {
        for (let repaired = false; !repaired;) {
            const left = outcome.struck.length > 0 && enough() ? [] : points.filter((p) => !outcome.struck.includes(p));
            const { cut, status, words, seconds } = await upStruckBy(fault, left, stage);
            outcome.words += `==== ${cut ? "a run that was cut" : "repair"}\n${words}`;
            if (!cut) {
                repaired = true;
                outcome.repairSeconds = seconds;
                outcome.wrong = status === 0 ? [] : [`pulumi up ended with status ${status}: ${reasonIn(words)}`];
            }
        }
        for (const trace of stage.traces) {
            trace.end();
        }
        if (outcome.wrong.length === 0) {
            outcome.wrong = await whatIsWrong(cluster, from, operation, recording);
        }
    } catch (error) {
        outcome.wrong.push((error as Error).message);
    }
    if (outcome.wrong.length > 0) {
        cluster.state = undefined;
    }
    return outcome;
}

/** Environment of the interruptions. */
interface Stage {
    cluster: FaultCluster;
    roles: Record<HostRole, string[]>;
    traces: HostTrace[];
    /** Called before the fault occurs. */
    reach(host: string, point: Point): void;
}

interface EndedRun {
    /** Whether the run has reached one of the points. */
    cut: boolean;
    status: number;
    words: string;
    seconds: number;
}

/** Runs `pulumi up --yes` to its end. The fault occurs at the first of these points that the run reaches. */
async function upStruckBy(fault: Fault, points: Point[], stage: Stage): Promise<EndedRun> {
    watch(stage, points);
    const started = Date.now();
    const run = new EngineRun(stage.cluster.stack);
    const reached = await firstReached(stage.traces, run.end);
    if (reached) {
        stage.reach(reached.trace.host, reached.point);
        await strike(fault, sceneOf(reached.trace.host, stage, run));
    }
    const status = await run.statusWithin(reached ? cutRunLimitSeconds : upLimitSeconds, "pulumi up");
    return { cut: reached !== undefined, status, words: run.output, seconds: (Date.now() - started) / 1000 };
}

function watch({ traces, roles }: Stage, points: Point[]): void {
    for (const trace of traces) {
        trace.begin(points.filter(({ role }) => roles[role].includes(trace.host)));
    }
}

function sceneOf(host: string, { cluster, roles, traces }: Stage, run: EngineRun): Scene {
    const staying = [...roles.staying, ...roles["in a later turn"]];
    return {
        ...{ cluster, run, host },
        otherMasters: staying.filter((name) => name !== host),
        release: () => {
            for (const trace of traces) {
                trace.release();
            }
        },
    };
}

/** Causes the fault, then repairs what needs a person. */
async function strike(fault: Fault, scene: Scene): Promise<void> {
    await fault.strike(scene);
    scene.release();
    if (fault.mend) {
        await scene.run.status(patience(fault));
        await fault.mend(scene);
    }
}

/** Names the failed steps and their errors. Without any, returns the end of the output. */
function reasonIn(output: string): string {
    const lines = output
        .split("\n")
        .filter((line) => /: step \S+ (failed|did not finish)|^\s*error: |Error from server/i.test(line));
    return lines.length > 0 ? [...new Set(lines.map((line) => line.trim()))].join("; ") : output.slice(-500);
}
