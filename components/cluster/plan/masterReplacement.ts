import { isDeepStrictEqual } from "node:util";
import * as pulumi from "@pulumi/pulumi";
import type { ClusterPlan } from "../../../config/clusterPlan";
import { type ClusterConfig, clusterConfig } from "../../../config/schema/cluster";
import { ConfigError } from "../../../config/validation/configError";
import { hasNewInstance, type MachineFacts } from "../../machines/machineRecord";
import { leavingHosts, type PreviousCluster, replacesAllMasters } from "../previousCluster";
import { someNames } from "../someNames";
import { seeMachines } from "./machines";

/** Existing masters apply these to the cluster, from which new ones read them. */
const appliedByMasters = [
    "kubernetesVersion",
    "kubeadm",
    "pki",
    "encryption",
    "oidc",
    "audit",
    "profile",
    "anonymousRequests",
] as const;

/**
 * Returns the warnings of a run that replaces all masters.
 * @throws ConfigError if it also changes a setting that no master would apply
 */
export function checkMasterReplacement(
    plan: ClusterPlan,
    config: ClusterConfig,
    previous: PreviousCluster,
    machines: MachineFacts[],
): string[] {
    if (!replacesAllMasters(plan, previous)) {
        return [];
    }
    const { applied, endpoint = plan.endpoint } = previous;
    const changed = [
        ...appliedByMasters.filter(
            (name) => !isDeepStrictEqual(settingOf(config, name), settingOf(applied?.config ?? config, name)),
        ),
        ...(endpoint === plan.endpoint ? [] : ["endpoint"]),
    ];
    if (changed.length > 0) {
        const words = "changes while all masters are replaced, so none would apply it. Change it in a run of its own";
        throw new ConfigError(changed.map((name) => ({ path: `cluster.${name}`, words })));
    }
    const dedicated = plan.loadBalancers.filter(({ master }) => !master);
    const rebuilt = machines.filter(hasNewInstance).map(({ name }) => name);
    if (dedicated.length > 0 && dedicated.every(({ name }) => rebuilt.includes(name))) {
        const words =
            "are all replaced while every load balancer gets a new disk, so none would lead to the cluster. Do that in two runs";
        throw new ConfigError([{ path: "cluster.masters", words }]);
    }
    const unchecked = `All masters are replaced, and nothing checks that the endpoint leads to the new ones. Add them in one run, and remove the old ones in the next. ${seeMachines}`;
    const warning = `All masters are replaced, and their local snapshots go with them. A new master takes one before they leave. ${seeMachines}`;
    return [...(dedicated.length === 0 ? [unchecked] : []), ...(takesSnapshots(plan) ? [warning] : [])];
}

/** A host that leaves has no step in this run, so it gets no new backends. @throws RunError if it would forward to a master that leaves */
export function refuseLeavingTogether(plan: ClusterPlan, previous: PreviousCluster): void {
    const leaving = Object.groupBy(leavingHosts(plan, previous), ({ role }) => role);
    const masters = (leaving.master ?? []).map(({ name }) => name);
    const separate = (leaving["load-balancer"] ?? [])
        .map(({ name }) => name)
        .filter((name) => !masters.some((master) => name === `${master}-lb`));
    if (masters.length > 0 && separate.length > 0) {
        throw new pulumi.RunError(
            `The load balancer ${someNames(separate)} would go on forwarding to ${someNames(masters)} while both leave, so requests could fail. No host was changed. Remove the masters in one run, and the load balancers in another.`,
        );
    }
}

/** Whether the masters do. */
export function takesSnapshots({ etcd, snapshots }: ClusterPlan): boolean {
    return etcd.topology === "stacked" && snapshots.keep > 0;
}

/** With its defaults, and as the state would return it. */
function settingOf(config: ClusterConfig, name: (typeof appliedByMasters)[number]): unknown {
    return JSON.parse(JSON.stringify(clusterConfig.shape[name].safeParse(config[name]).data ?? null));
}
