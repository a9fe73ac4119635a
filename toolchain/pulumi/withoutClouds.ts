import { chmodSync, copyFileSync, cpSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import { sourceOf } from "../moduleSource";
import type { Workshop } from "../piece";

const engine = "github.com/pulumi/pulumi/pkg/v3";

/** What is cut out of the engine's files. S3 stays, and so does Vault, which the stories need. */
const cuts: Record<string, RegExp[]> = {
    "backend/diy/backend.go": [
        /^\t"gocloud\.dev\/blob\/(azure|gcs)blob".*\n/gm,
        /^\t".*\/authhelpers"\n/gm,
        /^\tif p\.Scheme == (azure|gcs)blob\.Scheme \{\n(\t\t.*\n)+\t\}\n/gm,
    ],
    "secrets/cloud/manager.go": [
        /^\t(_ )?"gocloud\.dev\/secrets\/(awskms|azurekeyvault|gcpkms)".*\n/gm,
        /^\t".*\/(authhelpers|cloudkms\/v1)"\n/gm,
        /^\tcase gcpkms\.Scheme:\n(\t\t.*\n|\n)+/gm,
    ],
    "cmd/esc/cli/env.go": [/^\tcmd\.AddCommand\(newEnvSetupCmd\(env\)\)\n/gm],
};

/**
 * The SDKs of Azure and Google, and those of AWS other than S3, are much of what the engine compiles. So the
 * module in `folder` gets a copy of the engine's source that does not import them.
 */
export async function leaveOutClouds(folder: string, workshop: Workshop): Promise<void> {
    const source = await sourceOf(engine, folder, workshop);
    const copy = join(folder, "pkg");
    cpSync(source, copy, { recursive: true, filter: (path) => !/^testdata$|_test\.go$/.test(basename(path)) });
    for (const file of Object.keys(cuts)) {
        chmodSync(join(copy, file), 0o644);
        writeFileSync(join(copy, file), withoutClouds(file, readFileSync(join(copy, file), "utf8")));
    }
    const commands = join(copy, "cmd/esc/cli");
    for (const file of readdirSync(commands).filter((name) => name.startsWith("setup"))) {
        rmSync(join(commands, file));
    }
    copyFileSync(join(__dirname, "engine/missingBuckets.go.in"), join(copy, "backend/diy/missing_buckets.go"));
    await workshop.go(["mod", "edit", `-replace=${engine}=./pkg`], { cwd: folder });
}

/** Returns the text of one of the engine's files without its use of these SDKs. */
export function withoutClouds(file: string, text: string): string {
    return cuts[file].reduce((rest, cut) => {
        if (rest.search(cut) < 0) {
            throw new Error(`${file} of ${engine} has no match for ${cut}. Look at it, then at withoutClouds.ts.`);
        }
        return rest.replace(cut, "");
    }, text);
}
