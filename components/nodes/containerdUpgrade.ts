import type * as pulumi from "@pulumi/pulumi";
import type { JoiningMaster } from "./joiningMaster";
import { oneAtATime } from "./rollout";
import type { Worker } from "./worker";

/**
 * Upgrades containerd 1.x on the nodes of an adopted cluster: one master after another, then one worker after another.
 * Nodes with 2.x do not change.
 * @param after every node has joined, and the load balancer forwards to every master
 */
export function upgradeContainerd(masters: JoiningMaster[], workers: Worker[], after: pulumi.Resource[]): void {
    const upgraded = oneAtATime(masters, (master, earlier) => master.upgradeContainerd([...after, ...earlier]));
    oneAtATime(workers, (worker, earlier) => worker.upgradeContainerd([...after, ...upgraded.all, ...earlier]));
}
