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

/** The workloads that a drain would take a ready pod from, other than the recorded ones. A Job serves nobody. */
export function affectedWorkloads(podsOnNode: WorkloadObject[], recorded?: DrainRecord): Owner[] {
    const owners = podsOnNode
        .filter((pod) => isReady(pod) && !["", "DaemonSet", "Node", "Job"].includes(pod.ownerKind))
        .map(ownerOf)
        .filter((one) => !recorded?.workloads.map(titleOf).includes(titleOf(one)));
    return [...new Map(owners.map((one) => [titleOf(one), one])).values()];
}

export function readyPods(workload: Owner, objects: WorkloadObject[]): number {
    return podsOf(workload, objects).filter(isReady).length;
}

/** Describes those of these workloads that should have several replicas, but have only one that is ready. */
export function lastReplicas(workloads: Owner[], objects: WorkloadObject[]): string[] {
    return workloads.flatMap((workload) => {
        const replicas = Number(replicasOf(workload, objects));
        return replicas > 1 && readyPods(workload, objects) === 1
            ? `${titleOf(workload)} (1 of ${replicas} ready)`
            : [];
    });
}

/** One pod of each workload that has several ready ones, all on this node. */
export function podsToMoveFirst({ workloads }: DrainRecord, podsOnNode: WorkloadObject[]): WorkloadObject[] {
    return workloads.flatMap((workload) => {
        const ready = podsOf(workload, podsOnNode).filter(isReady);
        return ready.length >= Math.max(workload.ready, 2) ? ready.slice(-1) : [];
    });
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
        const unready = pods.filter((pod) => !isReady(pod));
        const ready = pods.length - unready.length;
        const description = `${titleOf(workload)} (${[`${ready} of ${wanted} ready`, ...new Set(unready.map(causeOf))].join(", ")})`;
        const isUnschedulable =
            unready.length > 0 && unready.every((pod) => pod.notScheduled === "Unschedulable" && !pod.nominatedNode);
        const claims = unready.map((pod) => (pod.claims?.match(/\S+/g) ?? []).map((one) => `${pod.namespace}/${one}`));
        return ready < wanted ? [{ description, isUnschedulable, claims }] : [];
    });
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

/** Why a pod is not ready, in one word. */
export function causeOf({ notScheduled, initWaiting, waiting }: WorkloadObject): string {
    return (notScheduled || initWaiting || waiting || "starting").split(" ")[0];
}

function replicasOf(workload: Owner, objects: WorkloadObject[]): string | undefined {
    return objects.find((one) => titleOf(one) === titleOf(workload))?.replicas;
}

function podsOf(workload: Owner, objects: WorkloadObject[]): WorkloadObject[] {
    return objects
        .filter(({ kind, deleted, phase }) => kind === "Pod" && !deleted && !["Failed", "Succeeded"].includes(phase))
        .filter((pod) => titleOf(ownerOf(pod)) === titleOf(workload));
}

/** A Deployment calls its ReplicaSets NAME-HASH. */
function ownerOf({ namespace, ownerKind: kind, ownerName: name, templateHash }: WorkloadObject): Owner {
    return kind === "ReplicaSet" && name.endsWith(`-${templateHash}`)
        ? { kind: "Deployment", namespace, name: name.slice(0, name.lastIndexOf("-")) }
        : { kind, namespace, name };
}

function titleOf({ kind, namespace, name }: Owner): string {
    return `${kind} ${namespace}/${name}`;
}
