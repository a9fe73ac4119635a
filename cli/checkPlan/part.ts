import { clusterType, externalEtcdType, loadBalancerType } from "../../components/pulumi/clusterTypes";
import { etcdMemberType, masterType, workerType } from "../../components/pulumi/nodeTypes";
import { stepTypes } from "../../components/pulumi/pluginTypes";
import { type Kind, kindOf } from "../../components/pulumi/resourceNames";
import type { PlannedResource } from "./plan";

/** One part of a cluster that a plan changes: a node, an etcd member, the PKI, the initialization … */
export interface Part {
    /** Type of its component. Undefined for resources outside a cluster. */
    type?: string;
    /** Name of the node, etcd member or load balancer: cluster and host. Undefined for other parts. */
    node?: string;
    /** The component, if the plan changes it. */
    component?: PlannedResource;
    /** The other resources of the part. */
    resources: PlannedResource[];
}

/**
 * Groups the changed resources of a plan into parts, nodes first. A plan lists changes only, so the part is read from
 * the resource itself: from the types in its URN, and for a node or an etcd member from its parent's name.
 */
export function partsOf(plan: PlannedResource[]): Part[] {
    const parts = new Map<string, Part>();
    for (const resource of plan) {
        const { operation, types, name, parent } = resource;
        if (operation === "same" || types[0] === "pulumi:pulumi:Stack") {
            continue;
        }
        const cluster = types.indexOf(clusterType);
        const top = types[cluster + 1] === externalEtcdType && types[cluster + 2] === etcdMemberType ? 2 : 1;
        const below = cluster < 0 ? undefined : (types[cluster + top] ?? clusterType);
        const type = below !== undefined && stepTypes.includes(below) ? clusterType : below;
        const isComponent = below?.startsWith("kubeadm:index:") && types.length === cluster + top + 1;
        const nodeName = isComponent ? name : parent;
        const node = isHostType(type) ? nodeName : undefined;
        const key = `${node ? 0 : 1} ${node ?? ""} ${type ?? ""}`;
        const part = parts.get(key) ?? { type, node, resources: [] };
        parts.set(key, part);
        // Two clusters share the parts that are not hosts.
        if (isComponent && !part.component) {
            part.component = resource;
        } else {
            part.resources.push(resource);
        }
    }
    return [...parts].sort(([one], [other]) => one.localeCompare(other, "en")).map(([, part]) => part);
}

/** The resources of a node or an etcd member that are of these kinds. */
export function ofKinds({ node = "", resources }: Part, among: readonly Kind[]): PlannedResource[] {
    return resources.filter(({ name }) => kindOf(name, node, among));
}

/** Whether this is a step of a cluster, and not a command of the user's own. */
export function isStep({ types }: PlannedResource): boolean {
    return types.includes(clusterType) && stepTypes.includes(types[types.length - 1]);
}

/** Every other operation, known or unknown, counts as a removal. */
export function isKept({ operation }: PlannedResource): boolean {
    return ["same", "create", "update", "read", "refresh", "import"].includes(operation);
}

function isHostType(type?: string): boolean {
    return type === masterType || type === workerType || type === etcdMemberType || type === loadBalancerType;
}
