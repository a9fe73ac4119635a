import type { WantedNode } from "../hostFiles/places";
import type { NodeAnswer } from "./hostAnswer";

/** Compares a Node with the configuration. Each difference completes "NAME …". */
export function nodeDifferences(node: NodeAnswer, wanted: WantedNode): string[] {
    return [...labelDifferences(node, wanted), ...schedulingDifferences(node, wanted)];
}

export function labelDifferences(node: NodeAnswer, { labels }: WantedNode): string[] {
    return lacking("label", labels, node.labels);
}

/** Compares taints, and whether the Node accepts pods. */
export function schedulingDifferences(node: NodeAnswer, { taints, drained }: WantedNode): string[] {
    // Kubernetes sets these itself, for example if a node is not ready.
    const present = node.taints.filter((taint) => !/^node\.(cloudprovider\.)?kubernetes\.io\//.test(taint));
    const wanted = taints ?? present;
    return [
        ...lacking("taint", wanted, present),
        ...present
            .filter((taint) => !wanted.includes(taint))
            .map((taint) => `has the taint ${taint}, which is not in the configuration`),
        ...(node.cordoned && !drained ? ["is cordoned, so it gets no new pods"] : []),
        ...(drained && !node.cordoned ? ["is not cordoned, but the configuration has drained: true"] : []),
    ];
}

function lacking(what: string, wanted: string[], present: string[]): string[] {
    return wanted.filter((one) => !present.includes(one)).map((one) => `lacks the ${what} ${one}`);
}
