import * as pulumi from "@pulumi/pulumi";
import { unreachedFunction } from "../pulumi/pluginTypes";
import { allSucceed } from "../pulumi/waiting";

const secondsBetween = 5;

/** Number of hosts of one role from which the line also tells how many are prepared: that is most of their time. */
const many = 20;

/** Number of steps with unreached hosts that the line names. */
const named = 5;

/** The steps that run on each host, in the order of their registration, by the word for the hosts' role: "masters". */
export type Counted = Record<string, pulumi.Resource[][]>;

/**
 * Reports on how many hosts all steps have ended, in one line beside the cluster: "masters 2 of 3, workers 0 of 8, 1 paused". The
 * line appears in a run that takes longer than some seconds.
 * @param name of the cluster, with which the names of its steps begin
 * @param unreached returns the names of steps whose hosts do not answer
 * @param paused number of paused workers
 */
export function reportProgress(
    cluster: pulumi.Resource,
    name: string,
    counted: Counted,
    unreached = askPlugin,
    paused = 0,
): void {
    const roles = Object.entries(counted)
        .filter(([, hosts]) => hosts.length > 0)
        .map(([role, hosts]) => ({ role, hosts, begun: 0, ended: 0 }));
    if (pulumi.runtime.isDryRun() || roles.length === 0) {
        return;
    }
    const inWords = (silent: string[]): string => {
        const counts = roles.map(({ role, hosts: { length }, begun, ended }) => {
            const prepared = length >= many && begun > ended && begun < length ? ` (${begun} prepared)` : "";
            return `${role} ${ended} of ${length}${prepared}`;
        });
        const more = silent.length > named ? ` and ${silent.length - named} more` : "";
        const notReached = silent.length > 0 ? [`not reached: ${silent.slice(0, named).join(", ")}${more}`] : [];
        return [...counts, ...(paused > 0 ? [`${paused} paused`] : []), ...notReached].join(", ");
    };
    let last = "";
    const show = (silent: string[]): void => {
        const now = inWords(silent.filter((step) => step.startsWith(`${name}-`)));
        if (now !== last) {
            pulumi.log.info(now, cluster, undefined, true);
            last = now;
        }
    };
    // At the end of a run, the plugin no longer answers.
    const timer = setInterval(async () => show(await unreached().catch((): string[] => [])), secondsBetween * 1000);
    timer.unref();
    const hostsEnded = roles.flatMap((one) =>
        one.hosts.map(async (steps) => {
            const [first, all] = [allSucceed(steps.slice(0, 1)), allSucceed(steps)];
            if (await first) {
                one.begun++;
            }
            if (await all) {
                one.ended++;
            }
        }),
    );
    void Promise.allSettled(hostsEnded).then(() => {
        clearInterval(timer);
        if (last && roles.every(({ hosts, ended }) => ended === hosts.length)) {
            show([]);
        }
    });
}

export async function askPlugin(): Promise<string[]> {
    const answer = await pulumi.runtime.invoke(unreachedFunction, {});
    return answer.steps;
}
