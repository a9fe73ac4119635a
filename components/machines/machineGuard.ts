import { isDeepStrictEqual } from "node:util";
import { local } from "@pulumi/command";
import * as pulumi from "@pulumi/pulumi";
import { Bookkeeping } from "../pulumi/bookkeeping";
import { resourceName } from "../pulumi/resourceNames";
import { unknownText } from "../ssh/projectFiles";
import { type MachineFacts, notKnown } from "./machineRecord";

export interface MachineGuardArgs {
    cluster: string;
    host: string;
    /** Those that stand for the host's machine. */
    resources: pulumi.Resource[];
    facts: Promise<MachineFacts>;
    joined: pulumi.Resource;
}

/** Keeps the engine from deleting the machine of a master or etcd host before the host has left. */
export function guardMachine(args: MachineGuardArgs, parent: pulumi.Resource): void {
    recordIds(args, parent);
    if (args.resources.length > 0) {
        refuseEarlyDelete(args, parent);
    }
}

/**
 * The engine deletes a machine that was dropped, or whose replacement it has created, only after the program has succeeded. So a
 * check of these IDs is early enough (components/cluster/plan/replacedMachines.ts). Nothing depends on the record, so that
 * `pulumi state delete` can remove it.
 */
function recordIds({ cluster, host, facts }: MachineGuardArgs, parent: pulumi.Resource): void {
    const input = facts.then(({ ids = {}, formerIds, ownSources = [] }) => {
        const own = Object.entries(ids).filter(([source]) => ownSources.includes(source));
        // A saved plan must allow what the run finds, and some providers make an ID up in a preview.
        if (pulumi.runtime.isDryRun() && !isDeepStrictEqual(Object.fromEntries(own), formerIds)) {
            return unknownText;
        }
        return Object.fromEntries(own.filter(([, id]) => id !== notKnown));
    });
    new Bookkeeping(resourceName(cluster, host, "machine-ids"), { input }, { parent });
}

/**
 * With `deleteBeforeReplace`, on the machine or on a resource that it comes from, the engine deletes the machine before the cluster
 * gets its arguments. But it first deletes each resource that it must replace with the machine, and the delete of this one fails.
 * Unlike `protect`, that lets the host leave, and `pulumi destroy` work: both delete the join, too.
 * Source: Pulumi 3.279, pkg/resource/deploy/step_generator.go, calculateDependentReplacements
 */
function refuseEarlyDelete({ cluster, host, resources, joined }: MachineGuardArgs, parent: pulumi.Resource): void {
    const message = [
        `This run would delete the machine of ${host}, which has data of the cluster. The machine is kept, so revert the change.`,
        "To replace it, give the host and its machine a new name. If the host is dead, first set lost: true on it, in a run that changes no machine.",
        "See docs/own-program.md#guard-the-disks",
    ].join(" ");
    new local.Command(
        resourceName(cluster, host, "machine-guard"),
        {
            // The engine looks only at the dependencies of this input. A change of its value would replace the guard.
            triggers: [pulumi.all(resources.map(({ urn }) => urn)).apply(() => "machine")],
            delete: 'echo "$REFUSAL" >&2; exit 1',
            environment: { REFUSAL: message },
        },
        // After a replacement that creates first, the old guard's delete would fail in every later run.
        { parent, dependsOn: joined, deletedWith: joined, deleteBeforeReplace: true },
    );
}
