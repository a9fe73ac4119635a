import type { ClusterPlan } from "../../../config/clusterPlan";
import { activeWorkers } from "../../../config/pools";
import type { UpgradeConfig } from "../../../config/schema/cluster";
import { minorOf } from "../../../config/schema/kubernetesVersions";
import { byName } from "../../nodes/byName";

/** The number of workers that are changed at the same time. */
export function batchSize({ maxUnavailable }: UpgradeConfig, workers: number): number {
    return Math.min(maxUnavailable ?? Math.ceil(workers / 10), workers);
}

/** What hosts/lib/etcd/before-upgrade.sh does, by the minor version that the cluster gets. */
const etcdBefore: Record<number, string> = {
    34: "etcd 3.5.33 on masters that have one before 3.5.32, to prepare its data for etcd 3.6",
    37: "etcd 3.6.11 on masters that have an older one, because etcd 3.7 needs it",
};

/** Describes the order in which an upgrade reaches the nodes, for a person who reads a plan. */
export function upgradeOrder(plan: ClusterPlan): string {
    const { kubernetesVersion, etcd, adopted } = plan;
    const turns = [
        staging,
        etcd.topology === "stacked" ? etcdBefore[minorOf(kubernetesVersion)] : "",
        mastersTurn(plan),
        adopted ? "" : "CoreDNS and kube-proxy",
        workersTurn(plan),
    ];
    return `${turns.filter(Boolean).join("; ")}. New nodes join after the masters are upgraded.`;
}

/** The same for a rollback. */
export function rollbackOrder(plan: ClusterPlan): string {
    const rehearsal = "a rehearsal on a copy of the data, which stops the run if something would be lost";
    const workers = workersTurn(plan) && `${workersTurn(plan)}, but first those that are not Ready`;
    const turns = [staging, rehearsal, "a snapshot", "CoreDNS and kube-proxy", workers, mastersTurn(plan)];
    return `${turns.filter(Boolean).join("; ")}. etcd keeps its data.`;
}

const staging = "programs and images on every host, next to the running ones";

function mastersTurn({ masters, etcd }: ClusterPlan): string {
    const names = byName(masters.map((config) => ({ config }))).map(({ config }) => config.name);
    return `the masters one after another (${names.join(", ")})${etcd.topology === "stacked" ? ", each with its etcd" : ""}`;
}

function workersTurn(plan: ClusterPlan): string {
    const { length } = activeWorkers(plan);
    return length > 0
        ? `the workers in the order of their names, ${batchSize(plan.upgrade, length)} of ${length} at a time`
        : "";
}
