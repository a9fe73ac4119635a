import { appendFileSync, cpSync, existsSync, mkdirSync, readFileSync, renameSync } from "node:fs";
import { join } from "node:path";
import { codenames, mmdebstrap } from "../../../lab/mmdebstrap";
import { goArchitecture } from "../../go";
import { kubernetesTags } from "../../goFlags";
import type { Piece, Workshop } from "../../piece";
import { buildFlags } from "../buildPart";
import { goParts, kubernetesModule } from "../goParts";
import { writeImageArchive } from "../ociImage";
import { newestVersion } from "../releases";
import { agnhostVersion, conformanceImages, sampleApiServerVersion } from "./images";

const { kubernetes: version, released } = newestVersion;
const tests = "k8s.io/kubernetes/test";
const sampleApiServerModule = `modules/sample-apiserver-0.${sampleApiServerVersion}`;

/** What the Dockerfiles in test/images of Kubernetes' source install, by Debian's names. */
const packages = [
    ...["bash", "bind9-dnsutils", "busybox", "curl", "iproute2", "libc-bin", "netbase"],
    ...["netcat-openbsd", "nginx", "socat", "util-linux"],
];

/**
 * Kubernetes' end-to-end suite, of the same sources as the bundle: `e2e.test`, and `images/images.tar` with the images
 * that its conformance cases start.
 */
export const conformanceSuite: Piece = {
    name: "kubernetes-conformance",
    version,
    recipe: [
        ...[
            "conformance",
            "buildPart.ts",
            "goParts.ts",
            "ociImage.ts",
            "tar.ts",
            kubernetesModule(version),
            sampleApiServerModule,
        ].map((path) => `kubernetes/${path}`),
        "../lab/mmdebstrap.ts",
    ],
    buildTools: ["go", "debian-archive-keyring", "mmdebstrap"],
    sources: [{ title: "build from Go modules and Debian packages", make }],
};

async function make(into: string, workshop: Workshop): Promise<void> {
    const userland = await makeUserland(workshop);
    const cwd = moduleWithTests(workshop);
    const [kubernetes] = goParts(newestVersion); // some cases depend on the version that the suite says it has
    const programs = join(workshop.scratch, "programs/");
    const build = (variables = {}) => ["build", ...buildFlags({ variables }), "-o", programs];
    await Promise.all([
        workshop.compile({
            title: "e2e.test",
            cpuSeconds: 200,
            cwd,
            command: ["test", "-c", "-vet=off", ...buildFlags(kubernetes), "-o", join(into, "e2e.test")],
            packages: [`${tests}/e2e`],
            tags: kubernetesTags,
        }),
        workshop.compile({
            title: "agnhost",
            cpuSeconds: 20,
            cwd,
            command: build({ "main.Version": agnhostVersion }),
            packages: [`${tests}/images/agnhost`, `${tests}/images/nonewprivs`],
            tags: kubernetesTags,
        }),
        workshop.compile({
            title: "sample-apiserver",
            cpuSeconds: 120,
            cwd: join(__dirname, "..", sampleApiServerModule),
            command: build(),
            packages: ["k8s.io/sample-apiserver"],
        }),
    ]);
    workshop.say("packs the images");
    const agnhost = await workshop.goOutput(["list", "-f", "{{.Dir}}", `${tests}/images/agnhost`], { cwd });
    const material = { architecture: goArchitecture(), created: released, userland, programs };
    mkdirSync(join(into, "images"));
    await writeImageArchive(
        join(into, "images", "images.tar"),
        await conformanceImages({ ...material, sources: join(agnhost, "..") }),
    );
}

/**
 * Returns a copy of the bundle's wrapper module, with the checksums of the modules that only the tests import. With a
 * go.mod of its own, the suite would share no compiled package with the bundle.
 */
function moduleWithTests({ scratch }: Workshop): string {
    const copy = join(scratch, "module");
    cpSync(join(__dirname, "..", kubernetesModule(version)), copy, { recursive: true });
    appendFileSync(join(copy, "go.sum"), readFileSync(join(__dirname, "more.sum")));
    return copy;
}

async function makeUserland(workshop: Workshop): Promise<string> {
    const finished = join(workshop.scratch, "userland.tar");
    if (!existsSync(finished)) {
        workshop.say("makes the images' base layer from Debian packages");
        const unfinished = join(workshop.scratch, "unfinished.tar");
        const options = [
            "--variant=extract",
            `--include=${packages.join()}`,
            "--skip=output/dev",
            `--extract-hook=${join(__dirname, "userland.sh")}`,
        ];
        await mmdebstrap(codenames[12], unfinished, options, workshop);
        renameSync(unfinished, finished);
    }
    return finished;
}
