import * as pulumi from "@pulumi/pulumi";
import { afterWork } from "../../pulumi/waiting";
import type { NodeObject } from "../../workloads/objects";
import { parseRecord } from "../../workloads/readiness";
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
    /** Removes the cordons that an unfinished run has left, and saves whether the next run has to look at the nodes again. */
    end(hasSucceeded: boolean): Promise<void>;
}

/** Saves in the state that this run drains nodes. Before that, it uncordons those whose drain an earlier run has given up. */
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
    const staying = [...plan.masters, ...plan.workers];
    // A removal drains after the end is saved. So it counts as unfinished when its nodes are back in the configuration.
    const isUnfinished = last.ended !== last.attempt || staying.some((host) => last.leaving.includes(host.name));
    const isNew = isUnfinished || leaving.length > 0 || Object.values(rollouts).some(({ isActive }) => isActive);
    const attempt = last.attempt + Number(isNew);
    if (attempt === 0) {
        return { end: async () => {} };
    }
    const isContinued = (node: NodeObject): boolean =>
        Object.values(rollouts).some((due) => due.nodes.includes(node.name) && parseRecord(node.record, due.name));
    const names = staying.filter(({ drained }) => !drained).map((host) => host.name);
    const dependsOn = afterWork<pulumi.Resource>(
        isUnfinished && previous.isInitialized && work.mayConnect ? watch.uncordon(names, isContinued) : undefined,
    );
    const input = { attempt, leaving: isNew ? leaving : last.leaving };
    const saved = new pulumi.Stash(`${name}-drains`, { input }, { parent, dependsOn });
    const isSaved = isNew && (await work.saved<typeof input>(saved))?.attempt === attempt;
    return {
        rollouts: isSaved ? rollouts : undefined,
        async end(hasSucceeded: boolean): Promise<void> {
            if (hasSucceeded && isSaved && isUnfinished && work.mayConnect) {
                await watch.clearDrains(staying);
            }
            new pulumi.Stash(`${name}-drains-ended`, { input: hasSucceeded ? attempt : last.ended }, { parent });
        },
    };
}
