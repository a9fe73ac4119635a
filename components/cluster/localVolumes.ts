/** A bound PersistentVolume that no other nodes can use. */
export interface LocalVolume {
    nodes: string[];
    /** NAMESPACE/NAME */
    claim?: string;
    /** Names the volume and its claim. */
    description: string;
}

interface Requirement {
    operator: string;
    values?: string[];
}

interface Term {
    matchExpressions?: Requirement[];
    matchFields?: Requirement[];
}

interface PersistentVolume {
    metadata: { name: string };
    spec: {
        claimRef?: { namespace: string; name: string };
        nodeAffinity?: { required?: { nodeSelectorTerms: Term[] } };
    };
    status?: { phase?: string };
}

/**
 * Finds the volumes that are tied to these nodes. Each storage driver has its own label for a node's name, so any counts.
 * @param list all PersistentVolumes, as the JSON of kubectl
 */
export function volumesOn(nodes: string[], list: string): LocalVolume[] {
    const nodesOf = ({ matchExpressions = [], matchFields = [] }: Term): string[] =>
        [...matchExpressions, ...matchFields].find(
            ({ operator, values }) => operator === "In" && values?.every((value) => nodes.includes(value)),
        )?.values ?? [];
    const { items } = JSON.parse(list) as { items: PersistentVolume[] };
    return items.flatMap(({ metadata, spec: { claimRef, nodeAffinity }, status }) => {
        // A node needs to match only one term.
        const terms = nodeAffinity?.required?.nodeSelectorTerms.map(nodesOf) ?? [];
        const isTied = status?.phase === "Bound" && terms.length > 0 && terms.every(({ length }) => length > 0);
        const claim = `${claimRef?.namespace}/${claimRef?.name}`;
        const description = `the local volume ${metadata.name} of the claim ${claim}`;
        return isTied ? [{ nodes: [...new Set(terms.flat())], claim, description }] : [];
    });
}
