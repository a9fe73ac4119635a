// Before 0.3.0, a worker's steps were directly below the cluster, and it could lack its component.

import type * as pulumi from "@pulumi/pulumi";
import { clusterType } from "../pulumi/clusterTypes";
import { followRename } from "../pulumi/followRename";
import { workerType } from "../pulumi/nodeTypes";
import { stepTypes } from "../pulumi/pluginTypes";
import { parseUrn } from "../pulumi/urn";

/** Returns the URNs that such a step and its parent have now. */
export function placeInWorker(urn: string): { urn: string; parent: string } | undefined {
    const { types, type, name } = parseUrn(urn);
    const node = /^(.+)-(host|join|node|drain|containerd)$/.exec(name)?.[1];
    if (!node || types.at(-2) !== clusterType || !stepTypes.includes(type)) {
        return undefined;
    }
    const component = `${urn.slice(0, -`${type}::${name}`.length)}${workerType}`;
    return { urn: `${component}$${type}::${name}`, parent: `${component}::${node}` };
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
