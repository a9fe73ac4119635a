import type { Span } from "./stepLog";
import type { TimelineRun } from "./timeline";

/** Both sides wait for the nodes after their last command. */
export const readyStep = "Ready";

/** The steps whose work bench/by-hand does, too. */
const sharedSteps = ["prepare", "install-load-balancer", "first-back-end", "found", "join", "back-ends", readyStep];

/** A time in which none of the script's work runs. */
export interface Delay {
    /** Milliseconds since the run began. */
    at: number;
    milliseconds: number;
    /** Whether no step runs at all. */
    isGap: boolean;
    /** The steps that run, or those before and after a gap. */
    words: string;
}

/** What a run takes in addition to the work that the script does, in milliseconds. */
export interface OwnCost {
    /** No step runs on any host. */
    gaps: number;
    /** Only steps run that the script does not have. */
    extraSteps: number;
    sum: number;
    /** In the order of time. */
    delays: Delay[];
}

export function ownCost({ begin, end, spans }: TimelineRun): OwnCost {
    const inside = spans.flatMap((span) => [span.begin, span.end]).filter((time) => time > begin && time < end);
    const times = [...new Set([begin, ...inside, end])].sort((one, other) => one - other);
    const delays = times.slice(1).flatMap((to, index): Delay[] => {
        const from = times[index];
        const running = spans.filter((span) => span.begin <= from && span.end >= to);
        if (running.some(({ step }) => sharedSteps.includes(step))) {
            return [];
        }
        const isGap = running.length === 0;
        const words = isGap ? gapInWords(spans, from, to) : namesOf(running);
        return [{ at: from - begin, milliseconds: to - from, isGap, words }];
    });
    const total = (some: Delay[]): number => some.reduce((sum, { milliseconds }) => sum + milliseconds, 0);
    const [gaps, sum] = [total(delays.filter(({ isGap }) => isGap)), total(delays)];
    return { gaps, extraSteps: sum - gaps, sum, delays };
}

function gapInWords(spans: Span[], from: number, to: number): string {
    const before = namesOf(spans.filter(({ end }) => end === from)) || "the start";
    const after = namesOf(spans.filter(({ begin }) => begin === to)) || "the end";
    return `no step between ${before} and ${after}`;
}

function namesOf(spans: Span[]): string {
    return spans.map(({ step, host }) => `${step} on ${host}`).join(", ");
}
