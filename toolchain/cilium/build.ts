// The images follow images/cilium, images/runtime and images/operator in Cilium's source. They lack Envoy, which is not
// written in Go, and the programs that the chart never starts.
import { existsSync, readdirSync, renameSync } from "node:fs";
import { basename, join, relative } from "node:path";
import { codenames, mmdebstrap } from "../../lab/mmdebstrap";
import { goArchitecture } from "../go";
import { fullyOptimized } from "../goFlags";
import { type Blob, composeImage, type Image, layerFrom, layerOf, writeImageArchive } from "../kubernetes/ociImage";
import { fileEntry, type TarEntry } from "../kubernetes/tar";
import { sourceOf } from "../moduleSource";
import type { Workshop } from "../piece";
import { chartFile, imageNames, version } from "./release";

const module = "github.com/cilium/cilium";
const cwd = join(__dirname, "module");

/** Main packages, with the paths of their programs in an image. */
const agentPrograms: Record<string, string> = {
    daemon: "usr/bin/cilium-agent",
    "cilium-dbg": "usr/bin/cilium-dbg",
    "cilium-health/responder": "usr/bin/cilium-health-responder",
    "plugins/cilium-cni": "opt/cni/bin/cilium-cni",
    "tools/mount": "usr/bin/cilium-mount",
    "tools/sysctlfix": "usr/bin/cilium-sysctlfix",
};
const operatorPrograms: Record<string, string> = { operator: "usr/bin/cilium-operator-generic" };

const scripts = [
    "images/cilium/init-container.sh",
    "plugins/cilium-cni/install-plugin.sh",
    "plugins/cilium-cni/cni-uninstall.sh",
];

/** What the agent and the chart's init containers call. The agent compiles its BPF programs when it starts. */
const packages = "bash clang-19 coreutils dash findutils grep iproute2 ipset iptables mount netbase util-linux";

/** Builds the images, and packs the chart of the same source. */
export async function buildCilium(into: string, workshop: Workshop): Promise<void> {
    const [userland, programs] = await Promise.all([makeUserland(workshop), compile(workshop)]);
    const source = await sourceOf(module, cwd, workshop);
    workshop.say("packs the images and the chart");
    const built = (paths: Record<string, string>): TarEntry[] =>
        Object.entries(paths).map(([main, path]) => fileEntry(path, join(programs, basename(main)), 0o755));
    const agent = await layerOf([
        ...built(agentPrograms),
        ...scripts.map((script) => fileEntry(basename(script), join(source, script), 0o755)),
        ...bpfSources(source),
    ]);
    await writeImageArchive(join(into, "images.tar"), [
        image(imageNames.agent, [await layerFrom(userland), agent]),
        image(imageNames.operator, [await layerOf(built(operatorPrograms))]),
    ]);
    const charts = join(source, "install", "kubernetes");
    await workshop.run("tar", ["--create", "--gzip", "--file", join(into, chartFile), "--directory", charts, "cilium"]);
}

/** Returns the folder with the programs. */
async function compile(workshop: Workshop): Promise<string> {
    const programs = join(workshop.scratch, "programs/");
    // Packets never pass through these programs, so they do without inlining, which shortens the build.
    const quick = ["github.com", "k8s.io", "sigs.k8s.io"].map(
        (site) => `${fullyOptimized.replace("=all=", `=${site}/...=`)} -l`,
    );
    // The operator and the agent parse it as a version, a revision and a date (pkg/version).
    const named = `-X '${module}/pkg/version.ciliumVersion=${version} module unknown'`;
    await workshop.compile({
        title: "cilium",
        cpuSeconds: 500,
        cwd,
        command: ["build", "-v", ...quick, "-ldflags", `-s -w ${named}`, "-o", programs],
        packages: Object.keys({ ...agentPrograms, ...operatorPrograms }).map((main) => `${module}/${main}`),
        tags: ["osusergo", "ipam_provider_operator"],
    });
    return programs;
}

async function makeUserland(workshop: Workshop): Promise<string> {
    const finished = join(workshop.scratch, "userland.tar");
    if (!existsSync(finished)) {
        const unfinished = join(workshop.scratch, "unfinished.tar");
        const options = [
            "--variant=extract",
            `--include=${packages}`,
            "--skip=output/dev",
            `--extract-hook=${join(__dirname, "userland.sh")}`,
        ];
        await mmdebstrap(codenames[12], unfinished, options, workshop);
        renameSync(unfinished, finished);
    }
    return finished;
}

function bpfSources(source: string): TarEntry[] {
    return readdirSync(join(source, "bpf"), { recursive: true, withFileTypes: true })
        .filter((entry) => entry.isFile())
        .map((entry) => relative(source, join(entry.parentPath, entry.name)))
        .filter((path) => !/^bpf\/(complexity-)?tests\//.test(path))
        .map((path) => fileEntry(`var/lib/cilium/${path}`, join(source, path), 0o644));
}

function image(name: string, layers: Blob[]): Image {
    return composeImage({
        name,
        architecture: goArchitecture(),
        created: new Date(0).toISOString(),
        config: { Entrypoint: [], Env: ["PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"] },
        layers,
    });
}
