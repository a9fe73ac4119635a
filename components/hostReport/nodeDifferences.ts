import { BlockList } from "node:net";
import type { WantedNode } from "../hostFiles/places";
import { exclusionLabel, isOnlyKubeadms } from "./exclusionLabel";
import type { NodeAnswer } from "./hostAnswer";

/** kubeadm's label, and the key of its taint. */
export const masterRole = "node-role.kubernetes.io/control-plane";

export interface NodeDifference {
    /** What the Node lacks, or what somebody else has given it. "exclusion": it has kubeadm's label, although it takes pods. */
    kind: "role" | "label" | "taint" | "cordon" | "exclusion" | "other taint" | "other cordon";
    /** The label or the taint. */
    value: string;
    /** Completes "NAME …". */
    words: string;
}

/** Compares a Node with the configuration. */
export function nodeDifferences(node: NodeAnswer, { labels, taints, drained, isMaster }: WantedNode): NodeDifference[] {
    const present = node.taints.filter(isUsersTaint);
    const wanted = taints?.filter(isUsersTaint) ?? present;
    const lacksRole = isMaster && !node.labels.some((label) => label.startsWith(`${masterRole}=`));
    const takesTraffic =
        isMaster &&
        taints &&
        !taints.some(isBlocking) &&
        !labels.some((label) => label.startsWith(`${exclusionLabel}=`));
    const each = (kind: NodeDifference["kind"], values: string[], words: (value: string) => string): NodeDifference[] =>
        values.map((value) => ({ kind, value, words: words(value) }));
    return [
        ...each("role", lacksRole ? [masterRole] : [], (label) => `lacks the role of a master, the label ${label}`),
        ...each("label", without(labels, node.labels), (label) => `lacks the label ${label}`),
        ...each(
            "exclusion",
            takesTraffic && isOnlyKubeadms(node.excludedBy ?? []) ? [exclusionLabel] : [],
            (label) => `takes pods, but MetalLB and cloud load balancers leave it out: it has kubeadm's label ${label}`,
        ),
        ...each("taint", without(wanted, present), (taint) => `lacks the taint ${taint}`),
        ...each(
            "other taint",
            without(present, wanted),
            (taint) => `has the taint ${taint}, which is not in the configuration`,
        ),
        ...each("other cordon", node.cordoned && !drained ? [""] : [], () => "is cordoned, so it gets no new pods"),
        ...each(
            "cordon",
            drained && !node.cordoned ? [""] : [],
            () => "is not cordoned, but the configuration has drained: true",
        ),
    ];
}

/** Kubernetes and Cilium set and remove the others, for example while a node is not ready. @param taint begins with its key */
export function isUsersTaint(taint: string): boolean {
    return !/^node\.((cloudprovider\.)?kubernetes|cilium)\.io\//.test(taint);
}

/** Whether the Node lacks a taint that would keep pods without a toleration away. */
export function lacksBlockingTaint({ kind, value }: NodeDifference): boolean {
    return kind === "taint" && isBlocking(value);
}

/** Whether no Node would take pods without a toleration if all had their configured taints. @param wanted by the name of the node */
export function leavesNoNodeForPods(nodes: NodeAnswer[], wanted: Map<string, WantedNode>): boolean {
    const present = new Map(nodes.map(({ name, taints }) => [name, taints.filter(isUsersTaint)]));
    return [...new Set([...present.keys(), ...wanted.keys()])].every((name) => {
        const { taints, isMaster } = wanted.get(name) ?? {};
        const getsKubeadms = isMaster && !taints && !present.has(name); // when the Node of an adopted master is created again
        return getsKubeadms || [...(present.get(name) ?? []), ...(taints ?? [])].some(isBlocking);
    });
}

function isBlocking(taint: string): boolean {
    return !taint.endsWith(":PreferNoSchedule");
}

/** A taint or a cordon of somebody else may be keeping the node out of service, so nothing removes it. */
export function isLacking({ kind }: NodeDifference): boolean {
    return !kind.startsWith("other ");
}

/** Source: flannel, pkg/subnet/kube/annotations.go. The prefix is a setting. */
export function isKnownToFlannel({ annotations }: NodeAnswer): boolean {
    return annotations?.some((key) => key.endsWith("backend-type")) ?? true;
}

/** @param address IPv4. False if it or the range is not known. */
export function isOutsidePodRange({ podRange }: NodeAnswer, address: string | undefined): boolean {
    const [, network, length] = /^([\d.]+)\/(\d+)$/.exec(podRange ?? "") ?? [];
    if (!(network && address)) {
        return false;
    }
    const range = new BlockList();
    range.addSubnet(network, Number(length));
    return !range.check(address);
}

function without(all: string[], others: string[]): string[] {
    return all.filter((one) => !others.includes(one));
}
