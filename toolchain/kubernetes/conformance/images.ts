import { join } from "node:path";
import { type Blob, composeImage, type Image, layerFrom, layerOf, type RunConfig } from "../ociImage";
import { fileEntry } from "../tar";

/** The version of agnhost that the suite asks for. */
export const agnhostVersion = "2.66.1";

/** The version of the API server that the suite puts behind the aggregation layer. */
export const sampleApiServerVersion = "29.2";

/** What the images are made of. */
export interface Material {
    architecture: string;
    /** ISO time. */
    created: string;
    /** The tar file with Debian's programs. */
    userland: string;
    /** The folder with agnhost, nonewprivs and sample-apiserver. */
    programs: string;
    /** The folder test/images of Kubernetes' source. */
    sources: string;
}

/** An image's configuration, with the default arguments of its entry point. */
interface Start extends RunConfig {
    Cmd?: string[];
}

const path = "PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";

/**
 * Returns stand-ins for the images that the conformance cases start, because lab hosts reach no registry. The names
 * are those of test/utils/image/manifest.go in Kubernetes' source, and the content follows the Dockerfiles in test/images.
 */
export async function conformanceImages(material: Material): Promise<Image[]> {
    const { architecture, created, programs, sources } = material;
    const userland = await layerFrom(material.userland);
    const image = (name: string, start: Partial<Start>, ...layers: Blob[]): Image =>
        composeImage({
            name: `registry.k8s.io/e2e-test-images/${name}`,
            architecture,
            created,
            config: { Entrypoint: [], Env: [path], ...start },
            layers: [userland, ...layers],
        });
    const program = (name: string, at = name, mode = 0o755) => fileEntry(at, join(programs, name), mode);
    const source = (folder: string, name: string) => fileEntry(name, join(sources, folder, name), 0o644);

    const agnhost = await layerOf([
        program("agnhost"),
        source("agnhost/porter", "localhost.crt"),
        source("agnhost/porter", "localhost.key"),
    ]);
    const runsAgnhost = (command: string) => ({ Entrypoint: ["/agnhost"], Cmd: [command] });
    const webServer = async (name: string) => {
        const pages = await layerOf([`${name}.jpg`, "data.json"].map((file) => source(`${name}/html`, file)));
        return image(`${name}:1.8`, runsAgnhost("test-webserver"), agnhost, pages);
    };
    return [
        ...[agnhostVersion, "2.55"].map((tag) => image(`agnhost:${tag}`, runsAgnhost("pause"), agnhost)),
        ...["1.27.0-2", "1.28.0-2"].map((tag) => image(`nginx:${tag}`, { Cmd: ["nginx", "-g", "daemon off;"] })),
        await webServer("kitten"),
        await webServer("nautilus"),
        image("busybox:1.37.0-2", { Cmd: ["sh"] }),
        image("glibc-dns-testing:2.1.1", { Cmd: ["bash"] }),
        image("nonroot:1.5", { Cmd: ["sh"], User: "1234" }),
        image("nonewprivs:1.4", { Cmd: ["nnp"] }, await layerOf([program("nonewprivs", "usr/local/bin/nnp", 0o6755)])),
        image(
            `sample-apiserver:1.${sampleApiServerVersion}`,
            { Entrypoint: ["/sample-apiserver"] },
            await layerOf([program("sample-apiserver")]),
        ),
    ];
}
