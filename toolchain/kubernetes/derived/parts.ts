import { basename } from "node:path";
import { type GoPart, goParts } from "../goParts";
import type { Release } from "../releases";

/** What is compiled for a derived bundle. */
export interface DerivedParts {
    /** Absent if conda-forge provides it. */
    kubernetes?: GoPart;
    others: GoPart[];
}

export function derivedParts(release: Release): DerivedParts {
    const { etcdBefore, condaForge } = release;
    const etcds = [release.etcd, ...(etcdBefore ? [etcdBefore.version] : [])];
    return {
        kubernetes: condaForge ? undefined : partOf(release, "kubernetes"),
        others: [
            partOf(release, "coredns"),
            ...etcds.map((etcd) => partOf({ ...release, etcd }, "etcd")),
            partOf(release, "pause"),
        ],
    };
}

function partOf(release: Release, name: string): GoPart {
    const part = goParts(release).find(({ module }) => basename(module).startsWith(name));
    if (!part) {
        throw new Error(`goParts.ts has no part called ${name}.`);
    }
    return part;
}
