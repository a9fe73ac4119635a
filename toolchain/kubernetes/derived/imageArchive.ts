import { createReadStream, mkdirSync, mkdtempSync, readFileSync } from "node:fs";
import { join } from "node:path";
import type { Workshop } from "../../piece";
import type { Blob, Image } from "../ociImage";

interface Descriptor extends Omit<Blob, "content"> {
    annotations?: Record<string, string>;
}

/** Returns the images of a file that `writeImageArchive` has written. Their content stays in the scratch folder. */
export async function readImageArchive(file: string, workshop: Pick<Workshop, "run" | "scratch">): Promise<Image[]> {
    mkdirSync(workshop.scratch, { recursive: true });
    const folder = mkdtempSync(join(workshop.scratch, "images-"));
    await workshop.run("tar", ["--extract", "--file", file, "--directory", folder]);
    const pathOf = ({ digest }: Descriptor) => join(folder, "blobs", digest.replace(":", "/"));
    const blobOf = (descriptor: Descriptor): Blob => ({
        mediaType: descriptor.mediaType,
        digest: descriptor.digest,
        size: descriptor.size,
        content: () => createReadStream(pathOf(descriptor)),
    });
    const { manifests } = JSON.parse(readFileSync(join(folder, "index.json"), "utf8"));
    return manifests.map((manifest: Descriptor): Image => {
        const { config, layers } = JSON.parse(readFileSync(pathOf(manifest), "utf8"));
        return {
            name: manifest.annotations?.["io.containerd.image.name"] ?? "",
            manifest: blobOf(manifest),
            blobs: [config, ...layers].map(blobOf),
        };
    });
}
