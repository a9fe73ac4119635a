import { strict as assert } from "node:assert";
import { execFileSync } from "node:child_process";
import { cpSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { Readable } from "node:stream";
import { buffer, json } from "node:stream/consumers";
import type { Lab } from "../../../lab/lab";
import { readImageArchive } from "../../../toolchain/kubernetes/derived/imageArchive";
import { composeImage, type Image, layerFrom, writeImageArchive } from "../../../toolchain/kubernetes/ociImage";
import { writeSha256Sums } from "../../../toolchain/kubernetes/sha256Sums";
import { pieceFolder } from "../../../toolchain/locate";
import { to as present } from "./upgradeCluster";

/**
 * Gives the lab a bundle with the default release's code under another patch number, of the same length. The programs report that
 * number, and the images have it as their tag. A real second release would have to be compiled.
 */
export async function shelveRenumberedBundle(lab: Lab, version: string): Promise<void> {
    assert.equal(version.length, present.length);
    const [folder, scratch] = [version, "scratch"].map((name) => join(lab.folder, "renumbered", name));
    cpSync(pieceFolder("bundle"), folder, { recursive: true });
    for (const program of ["kubeadm", "kubectl", "kubelet"].map((name) => join(folder, "bin", name))) {
        writeFileSync(program, renumbered(readFileSync(program), version));
    }
    const run = async (program: string, args: string[]) => void execFileSync(program, args);
    for (const archive of ["node.tar", "master.tar"].map((name) => join(folder, "images", name))) {
        const images = await readImageArchive(archive, { run, scratch });
        await writeImageArchive(
            archive,
            await Promise.all(images.map((one) => renumberedImage(one, version, scratch))),
        );
    }
    rmSync(scratch, { recursive: true });
    rmSync(join(folder, "SHA256SUMS"));
    await writeSha256Sums(folder);
    await lab.shelve(version, folder);
}

/** The last layer has the program, and is not compressed. */
async function renumberedImage(image: Image, version: string, scratch: string): Promise<Image> {
    if (!image.name.endsWith(`:v${present}`)) {
        return image;
    }
    const [configuration, ...layers] = image.blobs;
    const file = join(scratch, `${image.manifest.digest}.tar`);
    writeFileSync(file, renumbered(await buffer(Readable.from(layers.pop().content())), version));
    return composeImage({
        ...((await json(Readable.from(configuration.content()))) as Parameters<typeof composeImage>[0]),
        name: image.name.replace(present, version),
        layers: [...layers, await layerFrom(file)],
    });
}

function renumbered(content: Buffer, version: string): Buffer {
    for (let at = content.indexOf(`v${present}`); at >= 0; at = content.indexOf(`v${present}`, at + 1)) {
        content.write(`v${version}`, at);
    }
    return content;
}
