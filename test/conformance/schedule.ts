import type { Attempt } from "./suite";

/** Most cases wait for pods, so more of them run at once than the machine has cores. */
const atOnce = 5;

/** Each start of the suite costs some CPU seconds, and its results are known only at its end. */
const batchSize = 6;

/** How cases are run, and who hears of the results. */
export interface Runner {
    run(names: string[]): Promise<Attempt[]>;
    heard(attempt: Attempt): void;
    signal?: AbortSignal;
}

/** Runs each case once. Those that Kubernetes marks as [Serial] have the cluster to themselves. */
export async function runOnce(names: string[], runner: Runner): Promise<void> {
    const isSerial = (name: string) => name.includes("[Serial]");
    await runBatches(batchesOf(names.filter((name) => !isSerial(name))), atOnce, runner);
    await runAlone(names.filter(isSerial), runner);
}

/** Runs the cases one after another. */
export function runAlone(names: string[], runner: Runner): Promise<void> {
    return runBatches(batchesOf(names), 1, runner);
}

/** Neighbours in the list are alike, so they go into different batches, which then take about the same time. */
function batchesOf(names: string[]): string[][] {
    const count = Math.ceil(names.length / batchSize);
    return Array.from({ length: count }, (_, batch) => names.filter((_, index) => index % count === batch));
}

async function runBatches(waiting: string[][], width: number, { run, heard, signal }: Runner): Promise<void> {
    const work = async () => {
        for (let batch = waiting.shift(); batch && !signal?.aborted; batch = waiting.shift()) {
            (await run(batch)).forEach(heard);
        }
    };
    await Promise.all(Array.from({ length: width }, work));
}
