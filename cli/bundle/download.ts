import { renameSync, rmSync, statSync } from "node:fs";
import { basename, join } from "node:path";
import { policyAgent } from "../../config/networkAddons";
import { officialDerivedBundle } from "../../toolchain/kubernetes/derived/sources";
import { writeImageArchive } from "../../toolchain/kubernetes/ociImage";
import { pullImage } from "../../toolchain/kubernetes/registry";
import { writeSha256Sums } from "../../toolchain/kubernetes/sha256Sums";
import { Unreachable, type Workshop } from "../../toolchain/piece";
import { showProgress } from "../../toolchain/progressLine";
import { createWorkshop } from "../../toolchain/workshop";
import { releaseOf } from "./release";

/**
 * Makes the folder `to` with the bundle of one architecture.
 * @param work folder on the same disk that keeps the downloads after an interruption
 */
export async function downloadBundle(version: string, architecture: string, to: string, work: string): Promise<void> {
    const scratch = join(work, `${version}-${architecture}`);
    const unfinished = join(scratch, "bundle");
    rmSync(unfinished, { recursive: true, force: true });
    // The toolchain's sources take the architecture only from here.
    process.env.KUBEADM_HA_ARCH = architecture;
    try {
        await withWorkshop(architecture, scratch, async (workshop) => {
            await officialDerivedBundle(await releaseOf(version, workshop)).make(unfinished, workshop);
            // The toolchain's bundle is the lab's, which does without it.
            workshop.say(`pulls ${policyAgent.image}`);
            const agent = await pullImage(policyAgent.image, architecture, workshop);
            await writeImageArchive(join(unfinished, policyAgent.archive), [agent]);
            await writeSha256Sums(unfinished);
        });
    } catch (error) {
        throw new Error(
            `The bundle of Kubernetes ${version} for ${architecture} is not complete: ${(error as Error).message}\n` +
                `${adviceFor(error as Error, version)} The next run continues with the downloads in ${work}.`,
            { cause: error },
        );
    }
    renameSync(unfinished, to);
    rmSync(scratch, { recursive: true });
}

/** Does the work with a workshop that shows its progress, and builds nothing. */
async function withWorkshop(
    title: string,
    scratch: string,
    work: (workshop: Workshop) => Promise<void>,
): Promise<void> {
    const files = new Set<string>();
    const megabytes = () => [...files].reduce((sum, file) => sum + (sizeOf(`${file}.part`) || sizeOf(file)), 0) / 1e6;
    const progress = showProgress(() => `${title}: ${megabytes().toFixed()} MB downloaded`, console.error);
    const say = (words: string) => progress.say(`${title}: ${words}`);
    const noBuild = (): never => {
        throw new Error("this command only downloads, but a part needs a build");
    };
    try {
        const workshop = createWorkshop({
            log: join(scratch, "log"),
            scratch,
            say,
            goCommand: noBuild,
            piece: noBuild,
        });
        await work({
            ...workshop,
            download(url, to, expected, headers) {
                files.add(to);
                // Lists of checksums are small, and the parts of an image have no names.
                if (Object.keys(expected).length > 0 && !headers) {
                    say(`${sizeOf(to) ? "checks" : "downloads"} ${basename(url)}`);
                }
                return workshop.download(url, to, expected, headers);
            },
        });
    } finally {
        progress.close();
    }
}

function sizeOf(file: string): number {
    return statSync(file, { throwIfNoEntry: false })?.size ?? 0;
}

function adviceFor(error: Error, version: string): string {
    if (error instanceof Unreachable) {
        return "Check this machine's network, its proxy (https_proxy) and its CAs (CURL_CA_BUNDLE).";
    }
    if (error.message.includes(`/v${version}/`) && /error: 404/.test(error.message)) {
        return `Check that ${version} has been released: https://kubernetes.io/releases/.`;
    }
    return "Run this again when that is solved.";
}
