import * as pulumi from "@pulumi/pulumi";
import { activeWorkers } from "../../../config/pools";
import type { NodeObject } from "../../workloads/objects";
import { parseRecord } from "../../workloads/readiness";
import { ReturningWorkers, type WorkersOfRun } from "../../workloads/returningWorkers";
import { type DueRollouts, RolloutWaits } from "../../workloads/rolloutWaits";
import { Standby } from "../../workloads/standby";
import { WorkloadWatch } from "../../workloads/workloadWatch";
import { reachedFoundations } from "../checks/pausedWorkers";
import { type ChangeRecord, leavingHosts } from "../previousCluster";
import type { CheckedState, Run } from "../run";
import { someNames } from "../someNames";
import { workersOfRun } from "../workersOfRun";
import { applicationOutages } from "./applicationOutage";
import { type ChangedHost, changedHosts, fingerprintsIn, hostsThatMustWork } from "./changedHosts";
import { dueRollouts, needingCheckpoints } from "./dueRollouts";
import { RunRecord } from "./runRecord";

/** What this run changes on hosts, and what it continues. */
export interface Changes {
    /** Holds each node's turn back until the workloads of the node before it run again. */
    waits: RolloutWaits;
    recorded: Promise<RecordedChanges>;
}

export interface RecordedChanges {
    hosts: ChangedHost[];
    /** Names of the hosts that must work in the end, with those of an unfinished run. */
    mustWork: string[];
    workers: WorkersOfRun;
    /** Whether the last run that changed a host did not get to its end. */
    isUnfinished: boolean;
    attempt: number;
    record: RunRecord;
    /** The nodes that this run drains. It drains none unless `record.isRecorded`. */
    rollouts?: DueRollouts;
}

/** Finds the hosts that this run changes, and saves them in the state. The next run completes the change, or takes it back. */
export function recordChanges(run: Run): Changes {
    const watch = new WorkloadWatch(run.anyMaster, run.plan.drain, run.cluster);
    const recorded = run.afterChecks((checked) => findAndRecord(run, checked));
    // The cluster's outputs report a failure.
    const due = recorded.then(({ rollouts }) => rollouts).catch(() => undefined);
    const workers = run.work.start(recorded.then((changes) => changes.workers));
    const returning = new ReturningWorkers(run.work, run.anyMaster, workers, run.cluster);
    const standby = new Standby(run.plan, run.inputs.access, (script) => run.scriptCommand(script), run.cluster);
    return { waits: new RolloutWaits(run.work, watch, returning, standby, due, run.cluster), recorded };
}

async function findAndRecord(run: Run, checked: CheckedState): Promise<RecordedChanges> {
    const { plan } = run;
    const { previous } = checked;
    const { ended, ...last } = previous.changes;
    const hosts = await changedHosts(run, checked);
    const rollouts = dueRollouts(plan, previous, hosts);
    const leaving = leavingHosts(plan, previous).map(({ name }) => name);
    // A removal drains after the end is saved. So it counts as unfinished when its nodes are back in the configuration.
    const isBack = [...plan.masters, ...plan.workers].some(({ name }) => last.leaving.includes(name));
    // A worker may have been paused in the middle of its drain.
    const isUnfinished =
        ended !== last.attempt || isBack || activeWorkers(plan).some(({ name }) => previous.paused.has(name));
    const fingerprintOf = fingerprintsIn(previous);
    const inherited = Object.keys(ended === last.attempt ? {} : last.hosts).filter(
        (name) => last.hosts[name] !== fingerprintOf(name),
    );
    const mustWork = [...new Set([...inherited, ...hostsThatMustWork(run, checked, hosts, rollouts)])].sort();
    const isNew = isUnfinished || hosts.length > 0 || leaving.length > 0;
    const attempt = last.attempt + Number(isNew);
    const workers = workersOfRun(run, checked);
    const serving = (name: string): boolean => previous.joined.has(name) && !workers.takenOut.includes(name);
    for (const warning of applicationOutages(plan, rollouts, serving)) {
        pulumi.log.warn(warning, run.cluster);
    }
    const drained = needingCheckpoints(hosts);
    if (drained.length > 0) {
        const reason = "the new settings of kubelet's CPU manager or memory manager need that";
        pulumi.log.info(`This run drains ${someNames(drained)}, because ${reason}`, run.cluster);
    }
    const from = reachedFoundations(previous);
    // Another host removes a lost one, so its own steps do not show how far the run has got.
    const reached = [...inherited, ...plan.lost.map(({ name }) => name)];
    const prints = Object.fromEntries(
        mustWork.map((name) => [name, reached.includes(name) ? "" : fingerprintOf(name)]),
    );
    const next: ChangeRecord = {
        attempt,
        leaving: leaving.sort(),
        hosts: prints,
        ...(workers.takenOut.length > 0 && { takenOut: workers.takenOut }),
        ...(from && { from }),
    };
    const record = new RunRecord(run, isNew ? next : last, isNew, ended);
    await record.markBegun();
    return {
        hosts,
        mustWork: isNew ? mustWork : [],
        workers,
        isUnfinished,
        attempt,
        record,
        rollouts: record.isRecorded ? rollouts : undefined,
    };
}

/** Uncordons the nodes whose drain an unfinished run has begun, unless this one continues it. */
export async function uncordonAbandonedDrains(run: Run, { waits, recorded }: Changes): Promise<void> {
    const { previous } = await run.checked;
    const rollouts = Object.values(dueRollouts(run.plan, previous, (await recorded).hosts));
    const isContinued = (node: NodeObject): boolean =>
        rollouts.some((due) => due.nodes.includes(node.name) && parseRecord(node.record, due.name));
    const { isUnfinished, record } = await recorded;
    // A destroy records nothing, and must also work without an API server.
    if (isUnfinished && record.isRecorded && previous.isInitialized && run.work.mayConnect) {
        const open = stayingNodes(run).filter(({ drained }) => !drained);
        await waits.watch.uncordon(
            open.map(({ name }) => name),
            isContinued,
        );
    }
}

/** After all steps: removes the cordons, the annotations and the standby that an unfinished run has left. */
export async function clearDrains(run: Run, { waits, recorded }: Changes): Promise<void> {
    const { isUnfinished, record } = await recorded;
    if (isUnfinished && record.isRecorded) {
        await waits.watch.clearDrains(stayingNodes(run));
        await waits.standby.publish();
    }
}

function stayingNodes({ plan }: Run): { name: string; drained: boolean }[] {
    return [...plan.masters, ...activeWorkers(plan)];
}
