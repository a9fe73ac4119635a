import * as pulumi from "@pulumi/pulumi";
import { unreachedFunction } from "../pulumi/pluginTypes";

/** Smallest number of nodes for which progress is reported. The engine shows the steps of fewer on one screen. */
const smallest = 20;
const secondsBetween = 5;

/** Number of steps with unreached hosts that the line names. */
const named = 5;

/** Steps that are counted, by the word for a node on which the step has ended: "joined". */
export type Counted = Record<string, pulumi.Resource[]>;

/**
 * Reports how many nodes have reached each stage, in one line beside the cluster: "prepared 120/200, joined 80/200, not
 * reached: prod-w17-host". The line appears in a run that takes longer than some seconds, and only if there are many
 * nodes.
 * @param name of the cluster, with which the names of its steps begin
 * @param unreached returns the names of steps whose hosts do not answer
 */
export function reportProgress(cluster: pulumi.Resource, name: string, counted: Counted, unreached = askPlugin): void {
    const stages = Object.entries(counted).map(([stage, steps]) => ({ stage, steps, ended: 0 }));
    if (pulumi.runtime.isDryRun() || stages.every(({ steps }) => steps.length < smallest)) {
        return;
    }
    const inWords = (silent: string[]) => {
        const counts = stages.map(({ stage, steps, ended }) => `${stage} ${ended}/${steps.length}`).join(", ");
        const more = silent.length > named ? ` and ${silent.length - named} more` : "";
        return silent.length > 0 ? `${counts}, not reached: ${silent.slice(0, named).join(", ")}${more}` : counts;
    };
    let last = inWords([]);
    const timer = setInterval(async () => {
        // At the end of a run, the plugin no longer answers.
        const silent = await unreached().catch((): string[] => []);
        const now = inWords(silent.filter((step) => step.startsWith(`${name}-`)));
        if (now !== last) {
            pulumi.log.info(now, cluster, undefined, true);
            last = now;
        }
    }, secondsBetween * 1000);
    timer.unref();
    for (const one of stages) {
        for (const { urn } of one.steps) {
            urn.apply(() => {
                one.ended++;
                if (stages.every(({ steps, ended }) => ended === steps.length)) {
                    clearInterval(timer);
                }
            });
        }
    }
}

export async function askPlugin(): Promise<string[]> {
    const answer = await pulumi.runtime.invoke(unreachedFunction, {});
    return answer.steps;
}
