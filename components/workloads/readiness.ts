import { z } from "zod";
import { addonOfAgent } from "../../config/networkAddons";
import type { WorkloadObject } from "./objects";

/** A kubelet can change the annotations of its Node, and the namespace becomes part of a command on a master. */
const namespace = z.string().regex(/^[a-z0-9-]+$/);
const owner = z.object({ kind: z.string(), namespace, name: z.string() });
const drainRecord = z.object({
    rollout: z.string(),
    bootId: z.string(),
    /** Those with a ready pod on the node, and their ready pods in the whole cluster. */
    workloads: z.array(owner.extend({ ready: z.number() })),
    /** The DaemonSets of the pod network that had a ready pod there. */
    agents: z.array(owner.extend({ containerIds: z.string() })),
    /** Tells the node's step to go back without a drain (hosts/lib/packages/node-upgrade.sh). */
    keepsPods: z.boolean().optional(),
});

/** What ran on a node before its drain. */
export type DrainRecord = z.output<typeof drainRecord>;
type Owner = z.output<typeof owner>;

/** Returns undefined if the text is no record of this rollout. */
export function parseRecord(text: string | undefined, rollout: string): DrainRecord | undefined {
    try {
        return [drainRecord.parse(JSON.parse(text ?? ""))].find((record) => record.rollout === rollout);
    } catch {
        return undefined;
    }
}

/** The workloads of these pods that a drain evicts. A Job serves nobody. */
export function workloadsOf(pods: WorkloadObject[]): Owner[] {
    const owners = pods
        .filter((pod) => isLive(pod) && !pod.deleted && !["", "DaemonSet", "Node", "Job"].includes(pod.ownerKind))
        .map(ownerOf);
    return [...new Map(owners.map((one) => [titleOf(one), one])).values()];
}

/**
 * The workloads that a drain would take a ready pod from, with their ready pods in the whole cluster.
 * @param saved those of an interrupted run, whose pods may be gone by now
 */
export function affectedWorkloads(
    podsOnNode: WorkloadObject[],
    objects: WorkloadObject[],
    saved: DrainRecord["workloads"] = [],
): DrainRecord["workloads"] {
    const present = workloadsOf(podsOnNode.filter(isReady)).map((one) => ({
        ...one,
        ready: podsOf(one, objects).filter(isReady).length,
    }));
    // Of two entries for one workload, the map keeps the later.
    const all = [...saved, ...present].sort((one, other) => one.ready - other.ready);
    return [...new Map(all.map((one) => [titleOf(one), one])).values()];
}

/** Finds them as `status` does (hosts/status/cluster.sh). */
export function readyAgents(podsOnNode: WorkloadObject[]): DrainRecord["agents"] {
    return podsOnNode
        .filter((pod) => isReady(pod) && pod.ownerKind === "DaemonSet")
        .filter((pod) => addonOfAgent(pod.ownerName) || (pod.hostNetwork && pod.hostPaths.includes("/etc/cni/net.d")))
        .map((pod) => ({ ...ownerOf(pod), containerIds: pod.containerIds }));
}

/** A workload that is less ready than before the drain. */
export interface Shortfall {
    description: string;
    /** Whether it lacks only pods for which the scheduler finds no node. */
    isUnschedulable: boolean;
    /** For each pod that is not ready, its PersistentVolumeClaims: NAMESPACE/NAME. */
    claims: string[][];
}

/** A workload that was scaled down or deleted meanwhile needs only the pods that it wants now. */
export function shortfalls({ workloads }: DrainRecord, objects: WorkloadObject[]): Shortfall[] {
    return workloads.flatMap((workload) => {
        const pods = podsOf(workload, objects);
        const wanted = Math.min(workload.ready, Number(replicasOf(workload, objects) ?? pods.length));
        return pods.filter(isReady).length < wanted ? [shortfallOf(workload, objects, wanted)] : [];
    });
}

export function shortfallOf(workload: Owner, objects: WorkloadObject[], wanted: number): Shortfall {
    const pods = podsOf(workload, objects);
    const unready = pods.filter((pod) => !isReady(pod));
    const facts = [`${pods.length - unready.length} of ${wanted} ready`, ...new Set(unready.map(causeOf))];
    return {
        description: `${titleOf(workload)} (${facts.join(", ")})`,
        isUnschedulable:
            unready.length > 0 && unready.every((pod) => pod.notScheduled === "Unschedulable" && !pod.nominatedNode),
        claims: unready.map((pod) => (pod.claims?.match(/\S+/g) ?? []).map((one) => `${pod.namespace}/${one}`)),
    };
}

/**
 * Names the agents that have not returned. After a reboot, a pod keeps its former status for a while. And an agent without a
 * readiness probe is ready between two crashes.
 * @param isSteady whether these new containers have been ready for a while
 */
export function missingAgents(
    record: DrainRecord,
    bootId: string,
    podsOnNode: WorkloadObject[],
    isSteady: (containerIds: string) => boolean,
): string[] {
    return record.agents.flatMap((agent) => {
        const pods = podsOf(agent, podsOnNode);
        const hasReturned = pods
            .filter(isReady)
            .some(({ containerIds }) =>
                containerIds === agent.containerIds ? bootId === record.bootId : isSteady(containerIds),
            );
        return hasReturned ? [] : [`${titleOf(agent)} (${pods.map(causeOf).join() || "no pod"})`];
    });
}

export function isReady({ ready, deleted }: WorkloadObject): boolean {
    return ready === "True" && !deleted;
}

/** Those that are not ready, although no container has failed. That is how a pod without a network looks. */
export function startingPods(workload: Owner, objects: WorkloadObject[]): WorkloadObject[] {
    return podsOf(workload, objects).filter(
        (pod) => !isReady(pod) && ["starting", "ContainerCreating"].includes(causeOf(pod)),
    );
}

/** Why a pod is not ready, in one word. */
function causeOf({ notScheduled, initWaiting, waiting }: WorkloadObject): string {
    return (notScheduled || initWaiting || waiting || "starting").split(" ")[0];
}

export function replicasOf(workload: Owner, objects: WorkloadObject[]): string | undefined {
    return objects.find((one) => titleOf(one) === titleOf(workload))?.replicas;
}

export function podsOf(workload: Owner, objects: WorkloadObject[], withTerminating = false): WorkloadObject[] {
    return objects
        .filter((pod) => isLive(pod) && (withTerminating || !pod.deleted))
        .filter((pod) => titleOf(ownerOf(pod)) === titleOf(workload));
}

function isLive({ kind, phase }: WorkloadObject): boolean {
    return kind === "Pod" && !["Failed", "Succeeded"].includes(phase);
}

/** A Deployment calls its ReplicaSets NAME-HASH. */
function ownerOf({ namespace, ownerKind: kind, ownerName: name, templateHash }: WorkloadObject): Owner {
    return kind === "ReplicaSet" && name.endsWith(`-${templateHash}`)
        ? { kind: "Deployment", namespace, name: name.slice(0, name.lastIndexOf("-")) }
        : { kind, namespace, name };
}

export function titleOf({ kind, namespace, name }: Owner): string {
    return `${kind} ${namespace}/${name}`;
}
