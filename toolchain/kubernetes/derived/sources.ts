import { copyFileSync, cpSync, existsSync, mkdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { Readable } from "node:stream";
import { json } from "node:stream/consumers";
import { goVersion } from "../../go";
import { type Source, SourceRefused, type Workshop } from "../../piece";
import { hostArchitecture, runsBundles } from "../architecture";
import { buildPart } from "../buildPart";
import { checkImageNames } from "../checkImageNames";
import { type ImageMaterial, imageNames, makeImages } from "../images";
import { composeImage, type Image, layerFrom, type RunConfig, writeImageArchive } from "../ociImage";
import { officialBundle } from "../officialBundle";
import { pullImage } from "../registry";
import type { Release } from "../releases";
import { writeSha256Sums } from "../sha256Sums";
import { kubernetesFromCondaForge } from "./condaForge";
import { readImageArchive } from "./imageArchive";
import { derivedParts } from "./parts";

/** The official bundle, with the image of `etcdBefore`. */
export function officialDerivedBundle(release: Release): Source {
    const official = officialBundle(release);
    return {
        title: official.title,
        async make(into, workshop) {
            await official.make(into, workshop);
            for (const name of etcdBeforeImages(release)) {
                const file = join(into, "images/master.tar");
                const image = await pullImage(name, hostArchitecture(), workshop);
                await writeImageArchive(file, [...(await readImageArchive(file, workshop)), image]);
                await writeSha256Sums(into);
            }
        },
    };
}

/** Makes only what differs from the default bundle: Kubernetes, etcd, CoreDNS and pause. */
export function builtDerivedBundle(release: Release): Source {
    return {
        title: `build from ${release.condaForge ? "conda-forge, " : ""}Go modules and the default bundle`,
        async make(into, workshop) {
            if (!runsBundles()) {
                throw new SourceRefused("a bundle can be built only on Linux, for hosts of the same architecture");
            }
            const folders = await programFolders(release, workshop);
            const program = (name: string) => programIn(folders, name);
            checkImageNames(program("kubeadm"), release);
            for (const folder of ["bin", "cni"]) {
                cpSync(join(workshop.piece("bundle"), folder), join(into, folder), { recursive: true });
            }
            for (const name of ["kubeadm", "kubelet", "kubectl"]) {
                copyFileSync(program(name), join(into, "bin", name));
            }
            const material = { version: release, architecture: hostArchitecture(), program, ...(await base(workshop)) };
            workshop.say("packs the images");
            await writeImages(join(into, "images"), release, material, workshop);
            await writeSha256Sums(into);
        },
    };
}

async function programFolders(release: Release, workshop: Workshop): Promise<string[]> {
    const { kubernetes, others } = derivedParts(release);
    const installed = release.condaForge
        ? [await kubernetesFromCondaForge(release.kubernetes, release.condaForge, workshop)]
        : [];
    const env = { GOTOOLCHAIN: `go${release.go ?? goVersion}` };
    const built = await Promise.all([
        ...others.map((part) => buildPart(part, workshop)),
        ...(kubernetes ? [buildPart(kubernetes, workshop, env)] : []),
    ]);
    return [...installed, ...built];
}

function programIn(folders: string[], name: string): string {
    const found = folders.map((folder) => join(folder, name)).find(existsSync);
    if (!found) {
        throw new Error(`Neither conda-forge nor a part in parts.ts provides ${name}.`);
    }
    return found;
}

async function base({ run, scratch }: Workshop): Promise<Pick<ImageMaterial, "baseLayer" | "caCertificates">> {
    const baseLayer = join(scratch, "base-layer.tar");
    const certificates = "./etc/ssl/certs/ca-certificates.crt";
    await run(join(__dirname, "../base-layer.sh"), [baseLayer]);
    await run("tar", ["--extract", "--file", baseLayer, "--directory", scratch, certificates]);
    return { baseLayer, caCertificates: readFileSync(join(scratch, certificates), "utf8") };
}

async function writeImages(
    folder: string,
    release: Release,
    material: ImageMaterial,
    workshop: Workshop,
): Promise<void> {
    const present = await readImageArchive(join(workshop.piece("bundle"), "images/node.tar"), workshop);
    const imageOf = async (name: string): Promise<Image> => {
        const image = present.find((each) => each.name === name) ?? (await makeImages([name], material))[0];
        const needsLoader = release.condaForge && /\/kube-(apiserver|controller-manager|scheduler):/.test(name);
        return needsLoader ? onBaseLayer(image, material) : image;
    };
    const { node, master } = imageNames(release);
    mkdirSync(folder, { recursive: true });
    for (const [file, names] of Object.entries({ node, master: [...master, ...etcdBeforeImages(release)] })) {
        await writeImageArchive(join(folder, `${file}.tar`), await Promise.all(names.map(imageOf)));
    }
}

/** conda-forge's programs are started by glibc's loader, which the base layer has. */
async function onBaseLayer({ name, blobs }: Image, material: ImageMaterial): Promise<Image> {
    const [configuration, ...layers] = blobs;
    const { config } = (await json(Readable.from(configuration.content()))) as { config: RunConfig };
    return composeImage({
        name,
        architecture: material.architecture,
        created: material.version.released,
        config,
        layers: [await layerFrom(material.baseLayer), ...layers],
    });
}

function etcdBeforeImages({ etcdBefore }: Release): string[] {
    return etcdBefore ? [`registry.k8s.io/etcd:${etcdBefore.imageTag}`] : [];
}
