import { watch } from "node:fs";
import { basename, dirname } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";

/** Counts how often the engine replaces this file of a file backend during the work. */
export async function withStateWrites<Result>(file: string, work: () => Result | Promise<Result>) {
    let writes = 0;
    const watcher = watch(dirname(file), (event, name) => {
        writes += Number(event === "rename" && name === basename(file));
    });
    try {
        const result = await work();
        await sleep(100); // the events of synchronous work come afterwards
        return { result, writes };
    } finally {
        watcher.close();
    }
}
