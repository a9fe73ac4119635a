import { accessSync, constants, mkdirSync, rmSync } from "node:fs";
import { join, resolve } from "node:path";
import { kubernetesVersion } from "../../config/schema/formats";
import { missingTools } from "../../toolchain/buildTools";
import { downloadTools } from "../../toolchain/download";
import { withLock } from "../../toolchain/lock";
import { wantedArchitectures } from "./architectures";
import { downloadBundle } from "./download";
import { architecturesIn, refuseOtherContent, writeIndex } from "./folder";

export interface BundleOptions {
    arch?: string[];
    output?: string;
    json?: boolean;
}

/** kubeadm-ha bundle. Progress goes to stderr, and the settings for the stack file to stdout. */
export async function run(written: string, options: BundleOptions): Promise<number> {
    const version = checkedVersion(written);
    const wanted = wantedArchitectures(options.arch);
    const folder = resolve(options.output || join("bundles", version));
    refuseMissingTools();
    mkdirSync(folder, { recursive: true });
    accessSync(folder, constants.W_OK);

    const sha256 = await withFolderLock(folder, () => complete(folder, version, wanted));

    // Hosts take a file URL literally, so it cannot have characters that need escaping.
    const onHosts = /^[\w./+-]+$/.test(folder) ? folder : `/media/kubeadm-ha/${version}`;
    const packages = { source: "bundle", url: `file://${onHosts}`, sha256 };
    const architectures = architecturesIn(folder);
    console.error(
        `\n${folder} has Kubernetes ${version} for ${architectures.join(" and ")}.\n` +
            `Copy it to ${onHosts} on each host, or to a web server and change the url. Then set:\n`,
    );
    console.log(
        options.json
            ? JSON.stringify({ folder, version, architectures, packages }, null, 2)
            : `packages:\n  source: bundle\n  url: ${packages.url}\n  sha256: "${sha256}"`,
    );
    return 0;
}

function withFolderLock<T>(folder: string, work: () => Promise<T>): Promise<T> {
    const waiting = (pid: number) => console.error(`Waiting for process ${pid}, which writes to ${folder}.`);
    return withLock(join(folder, ".lock"), waiting, work).catch((error: NodeJS.ErrnoException) => {
        if (error.syscall === "link" && ["EPERM", "ENOTSUP", "ENOSYS"].includes(error.code ?? "")) {
            throw new Error(
                `The disk of ${folder} has no hard links, which this command needs for its lock. ` +
                    "Name a folder on another disk with --output, and copy the bundle from there.",
            );
        }
        throw error;
    });
}

/** Adds the architectures that the folder lacks, and returns the digest of its index. */
async function complete(folder: string, version: string, wanted: string[]): Promise<string> {
    await refuseOtherContent(folder, version);
    const work = join(folder, ".unfinished");
    for (const architecture of wanted) {
        if (architecturesIn(folder).includes(architecture)) {
            console.error(`${architecture}: is complete already`);
        } else {
            await downloadBundle(version, architecture, join(folder, architecture), work);
        }
    }
    rmSync(work, { recursive: true, force: true });
    return writeIndex(folder);
}

function checkedVersion(written: string): string {
    const result = kubernetesVersion.safeParse(written);
    if (!result.success) {
        throw new Error(`The version "${written}" ${result.error.issues[0].message}.`);
    }
    return result.data;
}

/** As root, the toolchain would install them. This command changes nothing outside its folder. */
function refuseMissingTools(): void {
    const missing = missingTools([...downloadTools(), "tar"]);
    if (missing.length > 0) {
        throw new Error(
            `This machine lacks tools that the downloads need: ${missing.join(", ")}. Install them, then run this again.`,
        );
    }
}
