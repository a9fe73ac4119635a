import { join } from "node:path";
import { goArchitecture } from "../go";
import { buildGoProgram } from "../goBuild";
import { composeImage, layerOf, writeImageArchive } from "../kubernetes/ociImage";
import { fileEntry } from "../kubernetes/tar";
import type { Piece, Workshop } from "../piece";

/** The placeholder in examples/cloud-controller. */
export const cloudControllerImage: string = "registry.example.com/cloud-controller-manager:v1.0.0";

/** `images.tar` with a cloud controller over a fake cloud, for the long test `platform`. go.mod has its version. */
export const cloudController: Piece = {
    name: "cloud-controller",
    version: "1",
    recipe: ["cloudController", "kubernetes/ociImage.ts", "kubernetes/tar.ts"],
    buildTools: ["go"],
    sources: [{ title: "build from Go modules", make }],
};

async function make(into: string, workshop: Workshop): Promise<void> {
    const program = "cloud-controller-manager";
    const output = join(workshop.scratch, program);
    await buildGoProgram({ module: __dirname, package: ".", output, cpuSeconds: 20 }, workshop);
    const image = composeImage({
        name: cloudControllerImage,
        architecture: goArchitecture(),
        created: new Date(0).toISOString(),
        config: { Entrypoint: [`/${program}`] },
        layers: [await layerOf([fileEntry(program, output, 0o755)])],
    });
    await writeImageArchive(join(into, "images.tar"), [image]);
}
