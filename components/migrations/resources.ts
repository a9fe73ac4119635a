// A program cannot rewrite its state. So the readers of states and plans see each resource in its present place, and aliases move it there.

import { workerType } from "../pulumi/nodeTypes";
import { placeInWorker } from "./2-workers";
import { withChangeRecordRenamed } from "./3-records";

interface Placed {
    urn: string;
    parent?: string;
}

/** Returns a resource of any format with the URN and the parent that it has now. */
export function migrated<Resource extends Placed>(resource: Resource): Resource {
    return { ...resource, urn: withChangeRecordRenamed(resource.urn), ...placeInWorker(resource.urn) };
}

/** Migrates the resources of an exported state. They keep their indexes, and the components that they lack follow them. */
export function migratedState<Resource extends Placed>(
    resources: Resource[],
): (Resource | (Placed & { type: string }))[] {
    const urns = new Set(resources.map(({ urn }) => urn));
    const lacking = new Map<string, Placed & { type: string }>();
    for (const { urn, parent } of resources) {
        const worker = placeInWorker(urn)?.parent;
        if (worker && !urns.has(worker)) {
            lacking.set(worker, { urn: worker, type: workerType, parent });
        }
    }
    return [...resources.map(migrated), ...lacking.values()];
}
