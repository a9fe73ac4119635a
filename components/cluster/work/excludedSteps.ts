import type * as pulumi from "@pulumi/pulumi";
import { Bookkeeping } from "../../pulumi/bookkeeping";
import { probePrefix } from "../../pulumi/resourceNames";
import type { Run } from "../run";
import type { ChangedHost } from "./changedHosts";

/**
 * Returns the resources that would run or be deleted on these hosts, by host. It is empty if `--exclude` leaves all of them out.
 * After one host that is not excluded, the run fails anyway. The others get no records then: Pulumi writes the whole state for each.
 */
export async function stepsNotExcluded(
    hosts: ChangedHost[],
    attempt: number,
    run: Run,
): Promise<Map<string, string[]>> {
    const remaining = new Map<string, string[]>();
    for (const host of hosts) {
        const steps =
            remaining.size > 0
                ? [...host.steps.map(({ name }) => name), ...host.deleted]
                : await probeSteps(host, attempt, run);
        if (steps.length > 0) {
            remaining.set(
                host.name,
                steps.map((step) => `${run.inputs.name}-${step}`),
            );
        }
    }
    return remaining;
}

/**
 * Returns the names of the host's steps that are not excluded, without that of the cluster.
 *
 * The engine shows a program its option --exclude only by skipping a resource. So records that are named like the steps, or like
 * the host, show what a pattern matches. The next run deletes them. A whole URN matches only the step itself, which cannot be
 * registered before the steps that it follows. Source: Pulumi's pkg/resource/deploy/step_generator.go, getDependencySteps
 */
async function probeSteps(host: ChangedHost, attempt: number, run: Run): Promise<string[]> {
    const cluster = run.inputs.name;
    const ofHost = host.steps.find(({ name }) => name.startsWith(`${host.name}-`))?.parent;
    const isSkipped = async (name: string, parent: pulumi.Resource = run.cluster): Promise<boolean> =>
        (await run.work.saved(new Bookkeeping(name, { input: attempt }, { parent }))) !== attempt;
    const steps = [...host.steps, ...host.deleted.map((name) => ({ name, parent: ofHost }))];
    const skipped = await Promise.all(
        steps.map(({ name, parent }) => isSkipped(`${probePrefix}${cluster}-${name}`, parent)),
    );
    const remaining = steps.filter((_, index) => !skipped[index]).map(({ name }) => name);
    return remaining.length === 0 || (await isSkipped(`${cluster}-${host.name}-unreachable`, ofHost)) ? [] : remaining;
}
