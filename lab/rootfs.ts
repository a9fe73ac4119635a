import { readFileSync } from "node:fs";
import { join } from "node:path";
import type { Piece, Workshop } from "../toolchain/piece";
import { codenames, mmdebstrap } from "./mmdebstrap";

/** A release of Debian that a lab host can have. */
export type DebianRelease = keyof typeof codenames;

export const debianReleases = Object.keys(codenames).map(Number) as DebianRelease[];

const recipe = join(__dirname, "rootfs");

/** Nobody reads these on a lab host; they are a third of the tree. */
const leftOut = ["/usr/share/doc/*", "/usr/share/man/*", "/usr/share/locale/*"];

/**
 * Root file systems that lab hosts share (each writes to its own disk over one), by release of Debian: plain servers
 * without container runtime and Kubernetes. The piece's folder contains it in `root/`.
 */
export const labRootfs: Piece[] = debianReleases.map((release) => ({
    name: "lab-rootfs",
    version: `${release}`,
    recipe: ["../lab/rootfs.ts", "../lab/mmdebstrap.ts", "../lab/rootfs"],
    buildTools: ["debian-archive-keyring", "mmdebstrap"],
    sources: [{ title: "Debian packages", make: (into, workshop) => bootstrap(codenames[release], into, workshop) }],
}));

function bootstrap(codename: string, into: string, workshop: Workshop): Promise<void> {
    const options = [
        "--variant=minbase",
        `--include=${packages().join(",")}`,
        "--dpkgopt=force-unsafe-io", // a tree that is cut off is made anew; waiting for a busy disk takes minutes
        ...leftOut.map((path) => `--dpkgopt=path-exclude=${path}`),
        `--customize-hook=${join(recipe, "customize.sh")}`,
    ];
    return mmdebstrap(codename, join(into, "root"), options, workshop);
}

function packages(): string[] {
    const lines = readFileSync(join(recipe, "packages.txt"), "utf8").split("\n");
    return lines.filter((line) => line !== "" && !line.startsWith("#"));
}
