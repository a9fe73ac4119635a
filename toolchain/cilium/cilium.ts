import { readFileSync } from "node:fs";
import { join } from "node:path";
import { parse } from "yaml";
import { goArchitecture } from "../go";
import { type Image, writeImageArchive } from "../kubernetes/ociImage";
import { pullImage } from "../kubernetes/registry";
import { type Piece, SourceRefused, type Workshop } from "../piece";
import { buildCilium } from "./build";
import { chartFile, imageNames, version } from "./release";

/** The `index.yaml` of a Helm repository. */
interface ChartIndex {
    entries: Record<string, { version: string; digest: string }[]>;
}

const repository = "https://helm.cilium.io";

/** Cilium for the long tests: its chart, and `images.tar` with its agent and operator. */
export const cilium: Piece = {
    name: "cilium",
    version,
    recipe: ["cilium", "kubernetes/ociImage.ts", "kubernetes/tar.ts", "../lab/mmdebstrap.ts"],
    buildTools: ["go", "debian-archive-keyring", "mmdebstrap"],
    sources: [
        { title: "official download", make: download },
        { title: "build from Go modules and Debian packages", make: buildCilium },
    ],
};

async function download(into: string, workshop: Workshop): Promise<void> {
    const index = join(workshop.scratch, "index.yaml");
    await workshop.download(`${repository}/index.yaml`, index, {});
    const { entries }: ChartIndex = parse(readFileSync(index, "utf8"));
    const sha256 = entries.cilium?.find((chart) => chart.version === version)?.digest;
    if (!sha256) {
        throw new SourceRefused(`${repository}/index.yaml does not list cilium ${version}, so it could not be checked`);
    }
    await workshop.download(`${repository}/${chartFile}`, join(into, chartFile), { sha256 });
    const images: Image[] = [];
    for (const name of Object.values(imageNames)) {
        images.push(await pullImage(name, goArchitecture(), workshop));
    }
    await writeImageArchive(join(into, "images.tar"), images);
}
