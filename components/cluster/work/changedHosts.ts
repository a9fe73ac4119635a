import { isDeepStrictEqual } from "node:util";
import * as pulumi from "@pulumi/pulumi";
import { SelfSignedCert } from "@pulumi/tls";
import type { ClusterPlan } from "../../../config/clusterPlan";
import { activeWorkers, pausedWorkers } from "../../../config/pools";
import { shortDigest } from "../../hostFiles/shortDigest";
import { byName } from "../../nodes/byName";
import { revealed } from "../../pulumi/markedSecrets";
import { nameInUrn } from "../../pulumi/nameInUrn";
import { resolved } from "../../pulumi/resolved";
import { stepResource } from "../../pulumi/resourceNames";
import { type StepName, steps } from "../../pulumi/steps";
import { attemptIn } from "../../ssh/attempt";
import { type Connection, type ConnectionArgs, loginsOf } from "../../ssh/connection";
import type { DueStep } from "../../ssh/plannedSteps";
import { recordName } from "../../state/hostRecord";
import type { DueRollouts } from "../../workloads/rolloutWaits";
import { isStandIn } from "../lateAddresses";
import { hasOtherArguments } from "../plan/changesInWords";
import { batchSize } from "../plan/upgradeOrder";
import { hasToRejoin } from "../plan/workersOfRun";
import type { StepInState } from "../previousCluster";
import { addedNodes, type PreviousCluster } from "../previousCluster";
import type { Findings, Run } from "../run";

/** A host on which the run has something to do. */
export interface ChangedHost {
    name: string;
    /** Those that are created or updated. A host without any has only deletes. */
    steps: DueStep[];
    /** The names of the records that are deleted, without that of the cluster. */
    deleted: string[];
    /** Set before the first step, if the host does not answer and `--exclude` has left it out. */
    isExcluded?: boolean;
    /** That of its first step. */
    connection: DueStep["connection"] | ConnectionArgs;
}

export async function changedHosts(run: Run): Promise<ChangedHost[]> {
    const losing = withDeletes(run);
    const deletedOn = new Map(losing.map(({ name, deleted }) => [name, deleted]));
    const hosts = new Map<string, ChangedHost>();
    for (const step of await run.planned.due(new Map(run.previous.steps.map((one) => [one.name, one])))) {
        const host = hosts.get(step.host) ?? { name: step.host, steps: [], connection: step.connection };
        hosts.set(step.host, { ...host, steps: [...host.steps, step], deleted: deletedOn.get(step.host) ?? [] });
    }
    return [...hosts.values(), ...losing.filter(({ name }) => !hosts.has(name))];
}

/** The hosts that leave, and those that lose a step such as `drain`. Nothing is undone on a lost or paused one. */
function withDeletes({ plan, previous, records }: Run): ChangedHost[] {
    const away = new Set([...plan.lost, ...plan.lostLoadBalancers, ...pausedWorkers(plan)].map(({ name }) => name));
    const isAway = (host: string): boolean =>
        away.has(host) || previous.records.get(recordName({ host }))?.lost === true;
    const deleted = [...previous.records].filter(
        ([name, { host, lost }]) => !records.has(name) && !lost && !isAway(host),
    );
    return [...Map.groupBy(deleted, ([, { host }]) => host)].flatMap(([name, own]) => {
        const connection = own[0][1].login?.connection;
        return connection ? [{ name, steps: [], deleted: own.map(([record]) => record), connection }] : [];
    });
}

/** The hosts whose records have another login, as far as this run knows its own. It waits for no host key that is yet to be read. */
export async function withNewLogins({ previous, inputs: { access, unknown } }: Run): Promise<string[]> {
    const found = [...previous.records.values()].map(async ({ host, step, login }) => {
        const [to, former] = [access.connection(host) as Connection | undefined, login?.connection as Connection];
        const address = await resolved(to?.host);
        if (step || !login || !to || isStandIn(address, unknown)) {
            return [];
        }
        const pairs = [
            [address, former.host],
            [typeof to.hostKey === "string" && !unknown?.length ? to.hostKey : undefined, former.hostKey],
            [access.lacksFiles || unknown?.length ? undefined : await resolved(loginsOf(to)), loginsOf(former)],
            [await resolved(access.elevation(host)), login.elevation],
        ];
        const stored = (value: unknown): unknown => JSON.parse(JSON.stringify(revealed(value) ?? null));
        return pairs.some(([now, old]) => now && !isDeepStrictEqual(stored(now), stored(old))) ? [host] : [];
    });
    return (await Promise.all(found)).flat();
}

/** Whether the engine replaces the certificate of `RenewalClock`, because it is due or for `--replace`. A preview lacks its end then. */
export async function renewsCertificates(run: Run): Promise<boolean> {
    const { inputs, previous } = run;
    const [, former] =
        Object.entries(inputs.state).find(([urn]) => nameInUrn(urn) === `${previous.name}-pki-renewal`) ?? [];
    const clock = run.resourcesSoFar().find((one) => pulumi.resourceName(one) === `${inputs.name}-pki-renewal`);
    if (!former || !previous.isInitialized || !(clock instanceof SelfSignedCert)) {
        return false;
    }
    return (await resolved(clock.validityEndTime)) !== revealed(former.outputs?.validityEndTime);
}

/**
 * The hosts that join, restart or are drained by a rollout in this run, and the lost ones that it removes: the user may take that back. Other
 * steps, such as those that bring new scripts, leave a host as well or as ill as it was.
 */
export function hostsThatMustWork(
    { plan, previous }: Run,
    { machines }: Findings,
    changed: ChangedHost[],
    { upgrade, containerd, maintenance }: DueRollouts,
): string[] {
    const due = changed.flatMap((host) => host.steps);
    const isNew = ({ step, formerUpdate }: DueStep): boolean =>
        Boolean(steps[step].joins) || (step === "back-ends" && !formerUpdate);
    const rebuilt = machines.filter((machine) => hasToRejoin(machine, previous));
    const removed = plan.lost.filter(({ name }) => previous.joined.has(name));
    return [
        ...due
            .filter((step) => isNew(step) || hasOtherSettings(step) || step.step === "maintain-etcd")
            .map(({ host }) => host),
        ...[...rebuilt, ...removed].map(({ name }) => name),
        ...addedNodes(plan, previous),
        ...[upgrade, containerd, maintenance].flatMap(({ nodes }) => nodes),
    ];
}

/** Whether the step gives a node another version or other settings. */
export function hasOtherSettings(due: DueStep): boolean {
    return due.step === "node" && hasOtherArguments(due);
}

/** The steps that let a host join or restart. */
const restarting: StepName[] = [
    "join",
    "join-etcd",
    "back-ends",
    "node",
    "maintain-etcd",
    "containerd",
    "patch",
    "resume",
];

/** Returns a function whose value for a host changes when a run has got to that host. */
export function fingerprintsIn({ steps: saved, machines }: PreviousCluster): (host: string) => string {
    const named = new Map(saved.map((step) => [step.name, step]));
    return (host) => {
        const names = [
            ...restarting.map((step) => stepResource(host, step)),
            stepResource(host, "rejoin", machines.get(host)?.rebuilds),
        ];
        const found = names.map((name) => named.get(name));
        return shortDigest(
            JSON.stringify(
                found.map(
                    (step) =>
                        step && [revealed(step.outputs.update), completedAttempt(step), step.outputs.digest === ""],
                ),
            ),
        );
    };
}

/**
 * The hosts on which the last run may have failed without a trace. With `runner: command`, it has saved the attempts of all hosts before
 * its first step. But they take turns, so only the first ones that have not completed theirs can have begun.
 */
export function interruptedHosts(plan: ClusterPlan, { steps: saved }: PreviousCluster): string[] {
    const open = new Set(
        saved
            .filter((step) => step.attempt !== undefined && step.attempt !== completedAttempt(step))
            .map(({ name }) => name),
    );
    const first = (hosts: { name: string }[], size = 1): string[] =>
        byName(hosts.map((config) => ({ config })))
            .map(({ config }) => config.name)
            .filter((host) => restarting.some((step) => open.has(stepResource(host, step))))
            .slice(0, size);
    const masters = first(plan.masters);
    const workers = activeWorkers(plan);
    // In a rollback, the workers go first, and the unready ones before the others.
    const size = plan.upgrade.rollBackFrom
        ? workers.length
        : masters.length > 0
          ? 0
          : batchSize(plan.upgrade, workers.length);
    return [
        ...first(plan.etcdHosts),
        ...masters,
        ...first(workers, size),
        ...first(plan.loadBalancers, plan.loadBalancers.length),
    ];
}

function completedAttempt({ outputs }: StepInState): number | undefined {
    return attemptIn(String(revealed(outputs.stdin)));
}
