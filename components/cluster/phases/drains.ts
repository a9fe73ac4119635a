import * as pulumi from "@pulumi/pulumi";
import { afterWork } from "../../pulumi/waiting";
import { type DueRollouts, RolloutWaits } from "../../workloads/rolloutWaits";
import { WorkloadWatch } from "../../workloads/workloadWatch";
import { leavingNodes, type PreviousCluster } from "../previousCluster";
import type { Run } from "../run";
import { dueRollouts } from "./dueRollouts";

/** The drains of this run, and those that it continues. */
export interface Drains {
    /** Holds each node's turn back until the workloads of the node before it run again. */
    waits: RolloutWaits;
    recorded: Promise<RecordedDrains>;
}

interface RecordedDrains {
    /** Undefined if the engine has not saved new drains. There are none, or the run has `--target`, or is a refresh. */
    rollouts?: DueRollouts;
    /** Saves whether the next run has to look at the nodes again. */
    end(hasSucceeded: boolean): void;
}

/** Uncordons the nodes whose removal is taken back, and saves in the state that this run drains nodes. */
export function recordDrains(run: Run): Drains {
    const watch = new WorkloadWatch(run.anyMaster, run.plan.drain, run.cluster);
    const recorded = run.afterChecks(({ previous }) => record(run, previous, watch));
    // The cluster's outputs report a failure.
    const due = recorded.then(({ rollouts }) => rollouts).catch(() => undefined);
    return { waits: new RolloutWaits(run.work, watch, due), recorded };
}

/** A cluster gets its two records with its first drain. */
async function record(
    { inputs: { name }, plan, work, cluster: parent }: Run,
    previous: PreviousCluster,
    watch: WorkloadWatch,
): Promise<RecordedDrains> {
    const last = previous.drains;
    const rollouts = dueRollouts(plan, previous);
    const leaving = leavingNodes(plan, previous)
        .map((host) => host.name)
        .sort();
    const isNew = leaving.length > 0 || Object.values(rollouts).some(({ isActive }) => isActive);
    const attempt = last.attempt + Number(isNew);
    if (attempt === 0) {
        return { end: () => {} };
    }
    const back = last.leaving.filter((node) => [...plan.masters, ...plan.workers].some((host) => host.name === node));
    const staying = back.filter((node) => previous.joined.has(node));
    const dependsOn = afterWork<pulumi.Resource>(
        staying.length > 0 && work.mayConnect ? watch.takeBack(staying) : undefined,
    );
    const input = { attempt, leaving: isNew ? leaving : last.leaving.filter((node) => !back.includes(node)) };
    const saved = new pulumi.Stash(`${name}-drains`, { input }, { parent, dependsOn });
    const isSaved = isNew && (await work.saved<typeof input>(saved))?.attempt === attempt;
    return {
        rollouts: isSaved ? rollouts : undefined,
        end: (hasSucceeded) =>
            void new pulumi.Stash(`${name}-drains-ended`, { input: hasSucceeded ? attempt : last.ended }, { parent }),
    };
}
