import type { ClusterPlan } from "../../../config/clusterPlan";
import { activeWorkers, mastersForPods } from "../../../config/pools";
import { isBooting, type MachineFacts, nextRecord } from "../../machines/machineRecord";
import { stepResource } from "../../pulumi/resourceNames";
import type { WorkersOfRun } from "../../workloads/returningWorkers";
import type { PreviousCluster } from "../previousCluster";

export function hasToRejoin(machine: MachineFacts, { outputs }: PreviousCluster): boolean {
    const { rebuilds } = nextRecord(machine);
    return machine.role === "worker" && rebuilds > 0 && !outputs.has(stepResource(machine.name, "rejoin", rebuilds));
}

/** The run that repeats an unfinished one waits for the same workers. */
export function workersOfRun(plan: ClusterPlan, previous: PreviousCluster, machines: MachineFacts[]): WorkersOfRun {
    const { ended, attempt, takenOut = [] } = previous.changes;
    const isOut = (machine: MachineFacts): boolean =>
        isBooting(machine) || hasToRejoin(machine, previous) || (ended !== attempt && takenOut.includes(machine.name));
    const out = new Set(machines.filter((machine) => machine.isInUse && isOut(machine)).map(({ name }) => name));
    const active = activeWorkers(plan);
    return {
        active: active.map(({ name }) => name),
        masters: mastersForPods(plan).map(({ name }) => name),
        takenOut: active.filter(({ name, drained }) => out.has(name) && !drained).map(({ name }) => name),
    };
}
