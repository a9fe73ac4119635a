import { copyFileSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { fromCondaForge } from "../condaForge";
import { goArchitecture } from "../go";
import {
    type Blob,
    composeImage,
    type Image,
    layerFrom,
    layerOf,
    type RunConfig,
    writeImageArchive,
} from "../kubernetes/ociImage";
import { fileEntry, textEntry } from "../kubernetes/tar";
import { sourceOf } from "../moduleSource";
import type { Piece, Workshop } from "../piece";

/** Those of examples/database. */
const [version, provisionerVersion, postgresVersion] = ["1.31.0", "0.0.37", "18.6"];
const operator = "github.com/cloudnative-pg/cloudnative-pg";
const provisioner = "github.com/rancher/local-path-provisioner";
const folder = join(__dirname, "module");

/**
 * `images.tar` with CloudNativePG, PostgreSQL and local-path-provisioner, and their makers' manifests, for the long test `database`.
 * kubernetes/modules/wrap.sh has made the folder `module`, and pulumi/share-versions.sh has changed its dependencies.
 */
export const database: Piece = {
    name: "database",
    version,
    recipe: ["database", "kubernetes/base-layer.sh", "kubernetes/ociImage.ts", "kubernetes/tar.ts"],
    buildTools: ["go", "mmdebstrap", "tar"],
    sources: [{ title: "build from Go modules, and conda-forge's PostgreSQL", make }],
};

/** Source: the Dockerfiles of both modules. */
async function make(into: string, workshop: Workshop): Promise<void> {
    const ldflags = `-s -w -X ${operator}/pkg/versions.buildVersion=${version}`;
    await workshop.compile({
        title: database.name,
        cpuSeconds: 120,
        cwd: folder,
        command: ["build", "-v", "-ldflags", ldflags, "-o", `${workshop.scratch}/`],
        packages: [`${operator}/cmd/manager`, provisioner],
    });
    const program = (name: string, ...paths: string[]): Promise<Blob> =>
        layerOf(paths.map((path) => fileEntry(path, join(workshop.scratch, name), 0o755)));
    await writeImageArchive(join(into, "images.tar"), [
        image(`ghcr.io/cloudnative-pg/cloudnative-pg:${version}`, { User: "65532:65532" }, [
            await program("manager", "manager", `operator/manager_${goArchitecture()}`),
        ]),
        image(`docker.io/rancher/local-path-provisioner:v${provisionerVersion}`, {}, [
            await program("local-path-provisioner", "usr/bin/local-path-provisioner"),
        ]),
        image(
            `ghcr.io/cloudnative-pg/postgresql:${postgresVersion}-minimal-trixie`,
            { User: "26" },
            await postgresLayers(workshop),
        ),
    ]);
    const manifests = [
        [operator, "releases", `cnpg-${version}.yaml`],
        [provisioner, "deploy", "local-path-storage.yaml"],
    ];
    for (const [module, below, name] of manifests) {
        copyFileSync(join(await sourceOf(module, folder, workshop), below, name), join(into, name));
    }
}

/** The operator needs PostgreSQL's programs on the PATH, a shell, and the user 26. The example's script needs `head`. */
async function postgresLayers(workshop: Workshop): Promise<Blob[]> {
    const [base, programs] = ["base.tar", "postgresql.tar"].map((name) => join(workshop.scratch, name));
    await workshop.run(join(__dirname, "../kubernetes/base-layer.sh"), [base]);
    const prefix = await fromCondaForge(`postgresql==${postgresVersion}`, ["--relocate-prefix=/usr/local"], workshop);
    symlinkSync("/bin/busybox", join(prefix, "bin/head"));
    await workshop.run("tar", [
        ...["--create", "--file", programs, "--directory", prefix, "--exclude=*.a", "--transform=s,^,usr/local/,S"],
        ...["bin", "lib", "share", "ssl"],
    ]);
    const user = textEntry("etc/passwd", "postgres:x:26:26::/var/lib/postgresql:/bin/sh\n");
    return [await layerFrom(base), await layerFrom(programs), await layerOf([user])];
}

function image(name: string, config: Partial<RunConfig>, layers: Blob[]): Image {
    return composeImage({
        name,
        architecture: goArchitecture(),
        created: new Date(0).toISOString(),
        config: { Entrypoint: [], Env: ["PATH=/usr/local/bin:/usr/bin:/bin"], ...config },
        layers,
    });
}
