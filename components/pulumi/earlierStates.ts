/**
 * The names, places and records that only the states of earlier versions have. A reader that merely falls back to a default for
 * such a state says so where it does.
 */

import type * as pulumi from "@pulumi/pulumi";
import { followRename } from "./followRename";
import { stepTypes } from "./pluginTypes";
import { type HostStepName, hostStepsWhere, type Role } from "./steps";

// The steps "host" and "node" were called "reset" and "leave", and had only a delete.

export const formerMembershipKind = "leave" as const;
const formerNames: Partial<Record<HostStepName, string>> = { host: "reset", node: formerMembershipKind };

/**
 * Aliases for the former names of a node's step. Without them the resource would be deleted, which would reset a running node.
 * @param node CLUSTER-HOST
 */
export function formerIdentity(role: Role, node: string, step: HostStepName): pulumi.Alias[] {
    const former = formerNames[step];
    return former && role !== "etcd" ? [{ name: `${node}-${former}` }] : [];
}

// Before version 0.3.0, a worker could lack its component.

/** Then these resources of the worker are directly below the cluster. */
export const workerKindsBelowCluster = [
    "host",
    "join",
    "node",
    "hold",
    "leave-hold",
    "drain",
    "drain-hold",
    "containerd",
] as const;

/** These can be below the cluster too, and end like the hold of a worker. */
const otherHolds = hostStepsWhere(({ outsideComponent }) => outsideComponent).map((name) => `${name}-hold`);
const belowCluster = new RegExp(`^(.+?)-(?:(${workerKindsBelowCluster.join("|")})|${otherHolds.join("|")})$`);

/** Returns CLUSTER-HOST if this step directly below the cluster belongs to a worker. */
export function workerOf(name: string): string | undefined {
    const [, node, ofWorker] = belowCluster.exec(name) ?? [];
    return ofWorker && node;
}

/**
 * Gives a worker's steps aliases for their former place. Without them, the worker would leave.
 * @param parent a URN: if an alias has the resource, the SDK searches all its fields, and so all workers, again and again
 */
export function stepsMovedFrom(parent: pulumi.Output<pulumi.URN> | undefined): pulumi.ResourceTransformation {
    return (args) => {
        if (!stepTypes.includes(args.type)) {
            return undefined;
        }
        const { props, opts } = followRename(args) ?? args;
        const moved = [{}, ...((opts.aliases ?? []) as pulumi.Alias[])].map((alias) => ({ ...alias, parent }));
        return { props, opts: { ...opts, aliases: [...(args.opts.aliases ?? []), ...moved] } };
    };
}

// In version 0.4.0, only a run that drained nodes was recorded.

export const formerChangeRecord = "drains";

// In version 0.4.0, the record of a machine did not name the resources that it comes from, but had one digest of them all.

/** Whether the resources with this digest were those of the leaving host, and of no host that stays. */
export function wereOnlyOf(
    digest: string | undefined,
    leaving: { resources?: string } | undefined,
    staying: { resources?: string }[],
): boolean {
    return digest === leaving?.resources && !staying.some(({ resources }) => resources === digest);
}
