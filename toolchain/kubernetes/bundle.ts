import type { Piece } from "../piece";
import { hostArchitecture } from "./architecture";
import { builtBundle } from "./buildBundle";
import { derivedParts } from "./derived/parts";
import { builtDerivedBundle, officialDerivedBundle } from "./derived/sources";
import { finishedBundle } from "./finishedBundle";
import { goParts } from "./goParts";
import { officialBundle } from "./officialBundle";
import { derivedVersions, earlierVersions, newestVersion, type Release } from "./releases";
import type { BundleVersion } from "./versions";

/** Files that determine what a bundle is, in addition to its version's own file and the wrapper modules. */
const recipe = [
    "../goFlags.ts",
    "architecture.ts",
    "base-layer.sh",
    "buildBundle.ts",
    "checkImageNames.ts",
    "buildPart.ts",
    "goParts.ts",
    "images.ts",
    "ociImage.ts",
    "officialBundle.ts",
    "registry.ts",
    "sha256Sums.ts",
    "tar.ts",
    "versions.ts",
];

/** Bundle of the default version, which everything is made and tested with. */
export const bundle = bundlePiece(newestVersion);

/** Bundles of earlier versions, for clusters to upgrade or adopt. They are made only on request. */
export const earlierBundles = earlierVersions.map(bundlePiece);

/** Bundles of old versions, and of those after the default. They are made only on request. */
export const derivedBundles = derivedVersions.map(derivedBundlePiece);

/**
 * Returns the piece with everything that hosts need for one Kubernetes version, in the layout that their scripts
 * expect:
 * SHA256SUMS · bin/ programs · cni/ network plugins · images/node.tar for every node · images/master.tar for masters.
 */
function bundlePiece(version: BundleVersion): Piece {
    const files = [...recipe, `releases/${version.kubernetes}.json`, ...goParts(version).map((part) => part.module)];
    return {
        name: "bundle",
        version: version.kubernetes,
        architecture: hostArchitecture,
        recipe: files.map((path) => `kubernetes/${path}`),
        buildTools: ["go", "gcc", "libc6-dev", "libseccomp-dev", "pkg-config", "mmdebstrap", "tar"],
        sources: [finishedBundle(version), officialBundle(version), builtBundle(version)],
    };
}

function derivedBundlePiece(release: Release): Piece {
    const { kubernetes, others } = derivedParts(release);
    const modules = [...(kubernetes ? [kubernetes] : []), ...others].map((part) => part.module);
    const files = [...recipe, "derived", `releases/${release.kubernetes}.json`, ...modules];
    return {
        name: "bundle",
        version: release.kubernetes,
        architecture: hostArchitecture,
        recipe: files.map((path) => `kubernetes/${path}`),
        buildTools: ["go", "mmdebstrap", "tar"],
        dependsOn: ["bundle"],
        sources: [finishedBundle(release), officialDerivedBundle(release), builtDerivedBundle(release)],
    };
}
