import type * as pulumi from "@pulumi/pulumi";
import { showPhase } from "../pulumi/status";
import type { StepName } from "../pulumi/steps";

/** The engine puts two rows in any order if they come within one frame. */
const millisecondsPerLook = 200;

/** A new phase shows at once. New counts wait for 5 seconds, because each line stays in the table and in logs. */
const looksPerCount = 25;

const preparing = "prepare hosts";
const others = "configure hosts";

/** The phases in the order of a run. Those in one list may run at the same time. */
const order = [
    [preparing],
    ["update etcd hosts", "join etcd hosts"],
    ["run kubeadm init", "adopt the cluster"],
    ["remove lost hosts"],
    ["roll back workers"],
    ["update masters"],
    ["join masters", "update workers", "join workers"],
    ["drain nodes"],
    ["apply add-ons"],
    ["patch hosts"],
    [others],
] as const;

export type Title = (typeof order)[number][number];

export function phaseOf(step: StepName, isWorker: boolean, isRollback: boolean): Title {
    const nodes = isWorker ? "workers" : "masters";
    const stepsIn: [Title, ...StepName[]][] = [
        [preparing, "host", "prepare", "install-load-balancer", "stage"],
        ["update etcd hosts", "maintain-etcd"],
        ["join etcd hosts", "join-etcd"],
        ["remove lost hosts", "forget", "forget-etcd", "revoke"],
        [isRollback && isWorker ? "roll back workers" : `update ${nodes}`, "node", "containerd"],
        [`join ${nodes}`, "join", "rejoin"],
        ["drain nodes", "drain"],
        ["patch hosts", "patch", "resume"],
    ];
    return stepsIn.find(([, ...steps]) => steps.includes(step))?.[0] ?? others;
}

/** A step, or another resource, for which the run waits. */
export interface Work {
    phase: Title;
    /** What the phase counts: usually a host. */
    unit: string;
    isWorker?: boolean;
    isDone?: boolean;
}

/**
 * The phases that run now, with their counts: "join workers 2/8". The engine tells a program only when a step ends. So a phase
 * counts as begun if one of its hosts is done, or if one is prepared and the earlier phases have ended.
 */
export function currentPhases(work: Work[]): Map<Title, string> {
    const units = (some: Work[], phase: Title): Set<string> =>
        new Set(some.filter((one) => one.phase === phase).map(({ unit }) => unit));
    const open = work.filter(({ isDone }) => !isDone);
    const unprepared = units(open, preparing);
    // Only its own steps wait for the preparation of a worker.
    const ready = open.filter(({ phase, unit, isWorker }) => (phase === preparing ? !isWorker : !unprepared.has(unit)));
    const next: readonly Title[] = order.find((phases) => phases.some((one) => units(ready, one).size > 0)) ?? [];
    const current = new Map<Title, string>();
    for (const phase of order.flat()) {
        const [all, left] = [units(work, phase).size, units(open, phase).size];
        const isNext = phase === preparing || (next.includes(phase) && units(ready, phase).size > 0);
        // The other steps are spread over the whole run.
        if (left > 0 && (phase === others ? current.size === 0 : isNext || left < all)) {
            current.set(phase, `${phase} ${all - left}/${all}`);
        }
    }
    return current;
}

/**
 * Shows the current phases, until the returned timer is cleared: "join workers 2/8, 1 paused".
 * @param work returns all that is known by now
 * @param paused number of paused workers
 */
export function reportProgress(cluster: pulumi.Resource, work: () => Work[], paused: number): NodeJS.Timeout {
    let [looks, last, shown] = [0, "", new Set<Title>()];
    const look = (): void => {
        const isTime = ++looks % looksPerCount === 0;
        const current = currentPhases(work());
        const phases = [...current.values()].join(", ");
        if (phases && phases !== last && (isTime || !shown.isSupersetOf(current))) {
            showPhase(phases, paused > 0 ? [`${paused} paused`] : [], cluster);
            [last, shown] = [phases, shown.union(current)];
        }
    };
    return setInterval(look, millisecondsPerLook).unref();
}
