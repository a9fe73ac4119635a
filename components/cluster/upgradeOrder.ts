import type { ClusterPlan } from "../../config/clusterPlan";
import { activeWorkers } from "../../config/pools";
import type { UpgradeConfig } from "../../config/schema/cluster";
import { minorOf } from "../../config/schema/kubernetesVersions";
import { byName } from "../nodes/byName";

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
    const { kubernetesVersion, masters, etcd, adopted, upgrade } = plan;
    const workers = activeWorkers(plan);
    const names = byName(masters.map((config) => ({ config }))).map(({ config }) => config.name);
    const turns = [
        "programs and images on every host, next to the running ones",
        etcd.topology === "stacked" ? etcdBefore[minorOf(kubernetesVersion)] : "",
        `the masters one after another (${names.join(", ")})${etcd.topology === "stacked" ? ", each with its etcd" : ""}`,
        adopted ? "" : "CoreDNS and kube-proxy",
        workers.length > 0
            ? `the workers in the order of their names, ${batchSize(upgrade, workers.length)} of ${workers.length} at a time`
            : "",
    ];
    return `${turns.filter(Boolean).join("; ")}. New nodes join after the masters are upgraded.`;
}
