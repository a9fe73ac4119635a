import { setTimeout as sleep } from "node:timers/promises";
import * as pulumi from "@pulumi/pulumi";
import { resolved } from "./resolved";
import { showStatus } from "./status";

/** For `dependsOn`: the same resources, but only after the program has done this work. */
export function afterWork<R>(work: Promise<unknown> | undefined, resources: R[] = []): R[] | Promise<R[]> {
    return work?.then(() => resources) ?? resources;
}

/** Waits until the engine is done with these resources. One that it has not created has no id, and a failed step no known output. */
export async function allSucceed(resources: pulumi.Input<pulumi.Resource>[]): Promise<boolean> {
    const custom: { id: pulumi.Output<string>; stdout?: pulumi.Output<string> }[] = (await resolved(resources)).filter(
        pulumi.CustomResource.isInstance,
    );
    const results = custom.map(({ id, stdout }) => resolved(stdout?.apply(() => id) ?? id).catch(() => undefined));
    return (await Promise.all(results)).every(Boolean);
}

/**
 * Asks until nothing is missing, or the time is over, and shows what it waits for. Returns what is still missing.
 * @param findMissing if it fails, its answer is missing
 */
export async function waitFor(
    findMissing: () => Promise<string[]>,
    seconds: number,
    resource?: pulumi.Resource,
): Promise<string[]> {
    const end = Date.now() + seconds * 1000;
    for (let shown = "", pause = 1000; ; pause = Math.min(pause + 250, 5000)) {
        const missing = await findMissing().catch(({ message }: Error) => [`an answer of a master (${message})`]);
        if (missing.length === 0 || Date.now() >= end) {
            return missing;
        }
        const progress = `waits for ${missing.slice(0, 3).join("; ")}${missing.length > 3 ? ` and ${missing.length - 3} more` : ""}`;
        if (progress !== shown) {
            showStatus(progress, resource);
        }
        shown = progress;
        await sleep(pause);
    }
}
