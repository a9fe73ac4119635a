import type { ClusterPlan } from "../../config/clusterPlan";
import { pausedWorkers } from "../../config/pools";
import { type DeliveredFile, listFile } from "./delivery";

/** For steps that roll a workload out to all nodes. None if no worker is paused. */
export function pausedNodesFile(plan: ClusterPlan): DeliveredFile[] {
    const names = pausedWorkers(plan).map(({ name }) => name);
    return names.length > 0 ? [listFile("paused-nodes", names.sort())] : [];
}
