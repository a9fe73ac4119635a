import { pausedWorkers } from "../../../config/pools";
import { shortDigest } from "../../hostFiles/shortDigest";
import { revealed } from "../../pulumi/markedSecrets";
import { stepResource } from "../../pulumi/resourceNames";
import { type StepName, steps, storedArguments } from "../../pulumi/steps";
import type { ConnectionArgs } from "../../ssh/connection";
import type { DueStep } from "../../ssh/plannedSteps";
import { recordName } from "../../state/hostRecord";
import type { DueRollouts } from "../../workloads/rolloutWaits";
import { addedNodes, type PreviousCluster } from "../previousCluster";
import type { CheckedState, Run } from "../run";
import { hasToRejoin } from "../workersOfRun";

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

export async function changedHosts(run: Run, checked: CheckedState): Promise<ChangedHost[]> {
    const losing = withDeletes(run, checked);
    const deletedOn = new Map(losing.map(({ name, deleted }) => [name, deleted]));
    const hosts = new Map<string, ChangedHost>();
    for (const step of await run.planned.due(new Map(checked.previous.steps.map((one) => [one.name, one])))) {
        const host = hosts.get(step.host) ?? { name: step.host, steps: [], connection: step.connection };
        hosts.set(step.host, { ...host, steps: [...host.steps, step], deleted: deletedOn.get(step.host) ?? [] });
    }
    return [...hosts.values(), ...losing.filter(({ name }) => !hosts.has(name))];
}

/** The hosts that leave, and those that lose a step such as `drain`. Nothing is undone on a lost or paused one. */
function withDeletes({ plan, records }: Run, { previous }: CheckedState): ChangedHost[] {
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

/**
 * The hosts that join, restart or are drained by a rollout in this run, and the lost ones that it removes: the user may take that back. Other
 * steps, such as those that bring new scripts, leave a host as well or as ill as it was.
 */
export function hostsThatMustWork(
    { plan }: Run,
    { previous, machines }: CheckedState,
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
export function hasOtherSettings({ step, update, formerUpdate }: DueStep): boolean {
    return step === "node" && `${storedArguments(step, update)}` !== `${storedArguments(step, formerUpdate)}`;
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
    const byName = new Map(saved.map((step) => [step.name, step]));
    return (host) => {
        const names = [
            ...restarting.map((step) => stepResource(host, step)),
            stepResource(host, "rejoin", machines.get(host)?.rebuilds),
        ];
        const found = names.map((name) => byName.get(name));
        return shortDigest(
            JSON.stringify(
                found.map((step) => step && [revealed(step.outputs.update), step.attempt, step.outputs.digest === ""]),
            ),
        );
    };
}
