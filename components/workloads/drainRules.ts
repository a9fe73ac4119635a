import type { WorkloadObject } from "./objects";
import {
    type DrainRecord,
    isReady,
    podsOf,
    replicasOf,
    type Shortfall,
    shortfallOf,
    titleOf,
    workloadsOf,
} from "./readiness";

/** What the drain of a node would take out of service. Workloads are named as `titleOf` does. */
export interface Footprint {
    node: string;
    /** Those with a pod on the node, ready or not. */
    workloads: string[];
    /** Those that must run again before the node counts as back, also if an interrupted run has evicted their pods. */
    awaited: string[];
    /** The nodes that have pods of `workloads`. */
    sharedWith: string[];
    /** Whether the node has all ready replicas of a workload, so that one must first run elsewhere. */
    hasLastReplicas: boolean;
}

/** @param objects those in the namespaces of the node's pods */
export function footprintOf(node: string, record: DrainRecord, objects: WorkloadObject[]): Footprint {
    const workloads = workloadsOf(objects.filter((one) => one.node === node));
    return {
        node,
        workloads: workloads.map(titleOf),
        awaited: record.workloads.map(titleOf),
        sharedWith: [...new Set(workloads.flatMap((workload) => podsOf(workload, objects).map((pod) => pod.node)))],
        hasLastReplicas: lastReplicas(node, record, objects).length > 0,
    };
}

/**
 * Whether a node must wait until one that is out is back. A replica is moved only while no other node is out: it could land on a
 * node whose drain is about to begin, or find all others cordoned.
 */
export function mustWaitFor(next: Footprint, out: Footprint): boolean {
    return (
        next.hasLastReplicas ||
        out.hasLastReplicas ||
        next.node === out.node ||
        next.sharedWith.includes(out.node) ||
        next.workloads.some((workload) => out.awaited.includes(workload))
    );
}

/** Puts each node into the first batch that has room, and no node with one of its workloads. */
export function separateBatches<Node extends { workloads: string[] }>(nodes: Node[], size: number): Node[][] {
    const batches: Node[][] = [];
    for (const node of nodes) {
        const shares = (other: Node): boolean => other.workloads.some((one) => node.workloads.includes(one));
        const open = batches.find((batch) => batch.length < size && !batch.some(shares));
        if (open) {
            open.push(node);
        } else {
            batches.push([node]);
        }
    }
    return batches;
}

/** A workload that should have several replicas, and whose ready ones are all on one node. */
export interface LastReplicas extends Shortfall {
    title: string;
    /** A pod to evict ahead of the others. There is none while one that was evicted has not returned. */
    spare?: WorkloadObject;
}

/** The workloads that the drain of this node would take down, although they have several replicas. */
export function lastReplicas(node: string, { workloads }: DrainRecord, objects: WorkloadObject[]): LastReplicas[] {
    return workloads.flatMap((workload) => {
        const ready = podsOf(workload, objects).filter(isReady);
        // Of another controller, only the pods are known. It may replace one only after that has ended.
        const replicas = Number(replicasOf(workload, objects) ?? podsOf(workload, objects, true).length);
        if (replicas < 2 || ready.length === 0 || ready.some((pod) => pod.node !== node)) {
            return [];
        }
        const spare = ready.length >= Math.max(Math.min(workload.ready, replicas), 2) ? ready.at(-1) : undefined;
        return [{ ...shortfallOf(workload, objects, replicas), title: titleOf(workload), spare }];
    });
}

/** A run in which nodes leave. */
export interface Removal {
    allowLossOf: string[];
    /** Claims of the local volumes that the user gives up with the nodes, so no node can run their pods: NAMESPACE/NAME. */
    lostClaims: string[];
    /** Whether other nodes have joined for them. */
    isReplacement: boolean;
}

/**
 * Whether the user accepts that these pods of a node that leaves have no node left. In a replacement, pods are meant to move: there,
 * the consent to lose a volume must not hide that the new nodes do not fit the other pods.
 */
export function isGivenUp({ claims }: Shortfall, node: string, removal: Removal): boolean {
    return (
        (removal.allowLossOf.includes(node) && !removal.isReplacement) ||
        claims.every((ofPod) => ofPod.some((claim) => removal.lostClaims.includes(claim)))
    );
}
