/** Source: https://kubernetes.io/docs/concepts/storage/volumes/#local */
export function volumeList(...terms: string[][]): string {
    const nodeSelectorTerms = terms.map((values) => ({
        matchExpressions: [{ key: "kubernetes.io/hostname", operator: "In", values }],
    }));
    const spec = { claimRef: { namespace: "shop", name: "data" }, nodeAffinity: { required: { nodeSelectorTerms } } };
    return JSON.stringify({ items: [{ metadata: { name: "store" }, spec, status: { phase: "Bound" } }] });
}
