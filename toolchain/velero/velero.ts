import { join } from "node:path";
import { goArchitecture } from "../go";
import { composeImage, type Image, layerOf, type RunConfig, writeImageArchive } from "../kubernetes/ociImage";
import { directoryEntry, fileEntry, type TarEntry } from "../kubernetes/tar";
import type { Piece, Workshop } from "../piece";

const [version, pluginVersion] = ["1.18.5", "1.14.3"];
const server = "github.com/vmware-tanzu/velero";
const plugin = "velero-plugin-for-aws";

export const veleroImages: string[] = [
    `docker.io/velero/velero:v${version}`,
    `docker.io/velero/${plugin}:v${pluginVersion}`,
];

/**
 * `bin/velero`, and `images.tar` with Velero and its plugin for S3, for the long test `platform`.
 * kubernetes/modules/wrap.sh has made the folder `module`, and pulumi/share-versions.sh has changed its dependencies.
 */
export const velero: Piece = {
    name: "velero",
    version,
    recipe: ["velero", "kubernetes/ociImage.ts", "kubernetes/tar.ts"],
    buildTools: ["go"],
    sources: [{ title: "build from Go modules", make }],
};

/** Source: the Dockerfiles of both modules. The image lacks restic, which only reads old backups, and CA certificates. */
async function make(into: string, workshop: Workshop): Promise<void> {
    await workshop.compile({
        title: velero.name,
        cpuSeconds: 500,
        cwd: join(__dirname, "module"),
        command: [
            "build",
            "-v",
            "-ldflags",
            `-s -w -X ${server}/pkg/buildinfo.Version=v${version}`,
            "-o",
            `${into}/bin/`,
        ],
        packages: [
            `${server}/cmd/velero`,
            `${server}/cmd/velero-restore-helper`,
            `github.com/vmware-tanzu/${plugin}/${plugin}`,
            `github.com/vmware-tanzu/${plugin}/hack/cp-plugin`,
        ],
    });
    const program = (name: string, folder = ""): TarEntry => fileEntry(folder + name, join(into, "bin", name), 0o755);
    await writeImageArchive(join(into, "images.tar"), [
        await image(
            veleroImages[0],
            // Tests ask no cloud for credentials.
            { Entrypoint: [], User: "1002:1000", Env: ["HOME=/tmp", "AWS_EC2_METADATA_DISABLED=true"] },
            [program("velero"), program("velero-restore-helper"), directoryEntry("tmp", 0o1777)],
        ),
        await image(
            veleroImages[1],
            { Entrypoint: ["/bin/cp-plugin", `/plugins/${plugin}`, `/target/${plugin}`], User: "65532:65532" },
            [program(plugin, "plugins/"), program("cp-plugin", "bin/")],
        ),
    ]);
}

async function image(name: string, config: RunConfig, files: TarEntry[]): Promise<Image> {
    const created = new Date(0).toISOString();
    return composeImage({ name, architecture: goArchitecture(), created, config, layers: [await layerOf(files)] });
}
