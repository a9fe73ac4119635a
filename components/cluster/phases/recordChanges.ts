import * as pulumi from "@pulumi/pulumi";
import { activeWorkers } from "../../../config/pools";
import { shortDigest } from "../../hostFiles/shortDigest";
import { ReturningWorkers, type WorkersOfRun } from "../../workloads/returningWorkers";
import { type DueRollouts, RolloutWaits } from "../../workloads/rolloutWaits";
import { Standby } from "../../workloads/standby";
import { WorkloadWatch } from "../../workloads/workloadWatch";
import { applicationOutages } from "../plan/applicationOutage";
import { changesInWords } from "../plan/changesInWords";
import { reachedFoundations } from "../plan/pausedWorkers";
import { workersOfRun } from "../plan/workersOfRun";
import { type ChangeRecord, leavingHosts } from "../previousCluster";
import type { Findings, Run } from "../run";
import { someNames } from "../someNames";
import {
    type ChangedHost,
    changedHosts,
    fingerprintsIn,
    hostsThatMustWork,
    interruptedHosts,
    renewsCertificates,
    withNewLogins,
} from "../work/changedHosts";
import { dueRollouts, needingCheckpoints } from "../work/dueRollouts";
import { RunRecord } from "../work/runRecord";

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

/** Continues the summary, which the checks have begun. */
async function announce(run: Run, { machines }: Findings, hosts: ChangedHost[]): Promise<void> {
    const lines = changesInWords(run.plan, run.previous, {
        hosts,
        machines,
        newLogins: await withNewLogins(run),
        renewsCertificates: await renewsCertificates(run),
        hasStandIns: Boolean(run.inputs.unknown?.length),
    });
    await Promise.all(lines.map((line) => pulumi.log.info(line, run.cluster)));
}

async function findAndRecord(run: Run, checked: Findings): Promise<RecordedChanges> {
    const { plan, previous } = run;
    const { ended, ...last } = previous.changes;
    const hosts = await changedHosts(run);
    await announce(run, checked, hosts);
    const rollouts = dueRollouts(plan, previous, hosts);
    const leaving = leavingHosts(plan, previous).map(({ name }) => name);
    // A removal drains after the end is saved. So it counts as unfinished when its nodes are back in the configuration.
    const isBack = [...plan.masters, ...plan.workers].some(({ name }) => last.leaving.includes(name));
    // A worker may have been paused in the middle of its drain.
    const isUnfinished =
        ended !== last.attempt || isBack || activeWorkers(plan).some(({ name }) => previous.paused.has(name));
    const fingerprintOf = fingerprintsIn(previous);
    const interrupted = interruptedHosts(plan, previous);
    const inherited = Object.keys(ended === last.attempt ? {} : last.hosts).filter(
        (name) => last.hosts[name] !== fingerprintOf(name) || interrupted.includes(name),
    );
    const mustWork = [...new Set([...inherited, ...hostsThatMustWork(run, checked, hosts, rollouts)])].sort();
    const allowLossOf = (plan.allowLossOf ?? []).toSorted();
    const consent = allowLossOf.length > 0 ? shortDigest(allowLossOf.join()) : undefined;
    const isNew = isUnfinished || hosts.length > 0 || leaving.length > 0 || consent !== last.consent;
    if (isNew && consent) {
        const words = `Claims of local volumes whose data is lost with ${someNames(allowLossOf)} are deleted, with their pods.`;
        await pulumi.log.info(words, run.cluster);
    }
    const attempt = last.attempt + Number(isNew);
    const workers = workersOfRun(plan, previous, checked.machines);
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
        ...(consent && { consent }),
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
