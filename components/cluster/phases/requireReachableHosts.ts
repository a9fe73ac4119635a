import * as pulumi from "@pulumi/pulumi";
import { commandLine } from "../../../config/commandLine";
import { sshEndpoints } from "../../../config/ssh/sshEndpoint";
import { masked } from "../../../config/validation/secrets";
import { isBooting } from "../../machines/machineRecord";
import { resolved } from "../../pulumi/resolved";
import { showStatus } from "../../pulumi/status";
import type { Connection } from "../../ssh/connection";
import { type Failure, failedAtInWords, mayBeLost } from "../../ssh/failure";
import { loginTimeout, reachHosts } from "../../ssh/reachHosts";
import type { Findings, Run } from "../run";
import { someNames } from "../someNames";
import type { ChangedHost } from "../work/changedHosts";
import { stepsNotExcluded } from "../work/excludedSteps";
import { recordChanges } from "./recordChanges";

/** Logs in to all hosts that the run is going to change or remove. @throws RunError if one cannot be reached */
export async function requireReachableHosts(run: Run): Promise<void> {
    const { hosts, record, attempt, isUnfinished } = await run.of(recordChanges).recorded;
    // With --target, only the engine knows which hosts it changes.
    if (!run.work.mayConnect || !record.isRecorded) {
        return;
    }
    const failures = await reachHosts(await connectionsOf(hosts, run, await run.checked), announcer(run));
    const silent = hosts.filter(({ name }) => failures.has(name));
    if (silent.length > 0) {
        // This comes first, because a saved plan does not allow what follows.
        const lines = silent.map(({ name }) => inWords(name, failures.get(name) as Failure, run));
        await pulumi.log.warn(masked(lines.join("\n")), run.cluster);
    }
    const remaining = await stepsNotExcluded(silent, attempt, run);
    if (remaining.size > 0) {
        await (isUnfinished ? record.markUnfinished() : record.markComplete());
        const patterns = someNames([...remaining.values()].flat().map((step) => `'**::${step}'`));
        throw new pulumi.RunError(
            `No host was changed, because this run cannot reach ${someNames([...remaining.keys()])}. The warning about that says what to do.\n` +
                `If you meant to skip such a host with Pulumi's option --exclude, whole URNs are not enough. Add these patterns: ${patterns}.`,
        );
    }
    for (const host of silent) {
        host.isExcluded = true;
    }
}

/** A new or changed machine of this program is awaited before its first step, and so is its load balancer. */
async function connectionsOf(
    hosts: ChangedHost[],
    { plan }: Run,
    { machines }: Findings,
): Promise<Map<string, Connection>> {
    const booting = new Set(machines.filter(isBooting).map(({ name }) => name));
    const machineOf = new Map(plan.loadBalancers.map(({ name, master }) => [name, master]));
    const running = hosts.filter(({ name }) => !booting.has(machineOf.get(name) ?? name));
    const entries = running.map(
        async ({ name, connection }) => [name, (await resolved(connection)) as Connection] as const,
    );
    return new Map(await Promise.all(entries));
}

function announcer({ cluster }: Run): (names: string[]) => void {
    let shown = "";
    return (names) => {
        const words = `waits for ${someNames(names.sort())} to accept a login before it changes anything, up to ${loginTimeout / 60} minutes for a host`;
        if (words !== shown) {
            showStatus(words, cluster);
        }
        shown = words;
    };
}

function inWords(name: string, { failed, failedAt }: Failure, { plan, previous }: Run): string {
    const stays = sshEndpoints(plan).has(name);
    const ways = mayBeLost(failedAt)
        ? waysOut(
              stays,
              previous.hosts.has(name),
              plan.workers.some((worker) => worker.name === name),
          )
        : stays
          ? `correct its login; '${commandLine("check", name)}' tries it. Then run 'pulumi up' again`
          : "a host leaves with the login of the last run. Put its entry back, run 'pulumi up' with the login that works, then remove the entry";
    return `${name} ${failedAtInWords(failedAt)}: ${failed}\n  what to do: ${ways}`;
}

function waysOut(stays: boolean, isSetUp: boolean, isWorker: boolean): string {
    const pause = isWorker ? " To go on without it for now, set 'paused: true' on it." : "";
    if (!isSetUp) {
        return `switch it on, correct its 'host' and its host key, or remove its entry.${pause} Then run 'pulumi up' again`;
    }
    const lost = stays
        ? "set 'lost: true' on it"
        : "put its entry back with 'lost: true', and delete it after that run";
    return `switch it on${stays ? "" : ", so that it can leave"}.${pause} If it will not come back, was reinstalled or has another address, ${lost}. Then run 'pulumi up' again`;
}
