import type { AnyMaster } from "../ssh/anyMaster";

/** Of a Node: what ran there before its drain. So the run after an interruption waits for the same workloads. */
export const recordAnnotation = "kubeadm-ha/workloads";
/** Of a Node that the program has cordoned, and not a user. */
export const cordonAnnotation = "kubeadm-ha/cordoned";

const condition = (type: string, field: string): string => `.status.conditions[?(@.type=="${type}")].${field}`;

const nodeFields = {
    name: ".metadata.name",
    ready: condition("Ready", "status"),
    unschedulable: ".spec.unschedulable",
    bootId: ".status.nodeInfo.bootID",
    record: `.metadata.annotations.${recordAnnotation}`,
    ownCordon: `.metadata.annotations.${cordonAnnotation}`,
    message: condition("Ready", "message"),
};

const objectFields = {
    kind: ".kind",
    namespace: ".metadata.namespace",
    name: ".metadata.name",
    deleted: ".metadata.deletionTimestamp",
    replicas: ".spec.replicas",
    ownerKind: ".metadata.ownerReferences[?(@.controller==true)].kind",
    ownerName: ".metadata.ownerReferences[?(@.controller==true)].name",
    templateHash: ".metadata.labels.pod-template-hash",
    node: ".spec.nodeName",
    hostNetwork: ".spec.hostNetwork",
    hostPaths: ".spec.volumes[*].hostPath.path",
    claims: ".spec.volumes[*].persistentVolumeClaim.claimName",
    phase: ".status.phase",
    ready: condition("Ready", "status"),
    notScheduled: condition("PodScheduled", "reason"),
    nominatedNode: ".status.nominatedNodeName",
    containerIds: ".status.containerStatuses[*].containerID",
    initWaiting: ".status.initContainerStatuses[*].state.waiting.reason",
    waiting: ".status.containerStatuses[*].state.waiting.reason",
};

export type NodeObject = Record<keyof typeof nodeFields, string>;
/** A Pod, a Deployment or a StatefulSet. */
export type WorkloadObject = Record<keyof typeof objectFields, string>;

/** @param name default: all Nodes */
export function listNodes(master: AnyMaster, name?: string): Promise<NodeObject[]> {
    return master.list(name ? `nodes --field-selector metadata.name=${name}` : "nodes", nodeFields);
}

export function listPodsOn(master: AnyMaster, node: string): Promise<WorkloadObject[]> {
    return master.list(`pods --all-namespaces --field-selector spec.nodeName=${node}`, objectFields);
}

/** Lists the namespaces of these objects, not all: a cluster can have very many pods. */
export async function listNamespacesOf(master: AnyMaster, objects: { namespace: string }[]): Promise<WorkloadObject[]> {
    const lists = [...new Set(objects.map(({ namespace }) => namespace))].map((namespace) =>
        master.list(`pods,deployments,statefulsets --namespace=${namespace}`, objectFields),
    );
    return (await Promise.all(lists)).flat();
}

export function setCordon(master: AnyMaster, nodes: string[], isCordoned: boolean): Promise<void> {
    const annotations = { [cordonAnnotation]: isCordoned ? "true" : null };
    return master.patchNodes(nodes, { metadata: { annotations }, spec: { unschedulable: isCordoned } });
}

/** @param record null removes it */
export function setRecord(master: AnyMaster, nodes: string[], record: string | null): Promise<void> {
    return master.patchNodes(nodes, { metadata: { annotations: { [recordAnnotation]: record } } });
}

/** Removes the program's annotations, but no cordon. */
export function removeAnnotations(master: AnyMaster, nodes: string[]): Promise<void> {
    const annotations = { [cordonAnnotation]: null, [recordAnnotation]: null };
    return master.patchNodes(nodes, { metadata: { annotations } });
}

/** @throws Error if a PodDisruptionBudget does not allow it */
export async function evict(master: AnyMaster, { namespace, name }: WorkloadObject): Promise<void> {
    const eviction = JSON.stringify({ apiVersion: "policy/v1", kind: "Eviction", metadata: { name } });
    await master.kubectl(`create --raw /api/v1/namespaces/${namespace}/pods/${name}/eviction --filename -`, eviction);
}
