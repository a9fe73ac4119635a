const pulls = "It always pulls its image from registry.k8s.io, and lab hosts reach no registry";

/** Conformance cases that cannot pass in the lab, by a part of their names, with the cause. */
const labLimits: Record<string, string> = {
    "ImageVolume should succeed with pod and pull policy of Always": pulls,
    "should allow server and client pods to establish an mTLS connection": pulls,
};

/** Returns why the case cannot pass in the lab, if that is known. */
export function labLimitOf(name: string): string | undefined {
    return Object.entries(labLimits).find(([part]) => name.includes(part))?.[1];
}
