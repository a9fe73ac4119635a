import { placesOf } from "../../components/hostFiles/places";
import { askForStatus } from "../../components/hostReport/askForStatus";
import { type ClusterStatus, statusOf } from "../../components/hostReport/clusterStatus";
import { pausedWorkers } from "../../config/pools";
import type { ClusterHosts } from "./clusterHosts";
import type { Stack } from "./stack";

/** Asks these hosts. The state is read only for what paused workers lack. */
export async function statusWith(stack: Stack, { plan, loginOf }: ClusterHosts): Promise<ClusterStatus> {
    const lacks = pausedWorkers(plan).length > 0 ? stack.lacksOfPaused() : {};
    return statusOf(stack.name, plan, await askForStatus(placesOf(plan), loginOf), Date.now(), lacks);
}
