import { execFileSync } from "node:child_process";
import { copyFileSync, cpSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { ensure } from "../toolchain/ensure";
import { readImageArchive } from "../toolchain/kubernetes/derived/imageArchive";
import { type Image, writeImageArchive } from "../toolchain/kubernetes/ociImage";
import { writeSha256Sums } from "../toolchain/kubernetes/sha256Sums";
import { kubectlPath, pieceFolder } from "../toolchain/locate";
import { projectFolder } from "../toolchain/projectState";
import { busyboxNames, certManagerImages, traefikImage } from "./exampleImages";
import type { Lab } from "./lab";

/**
 * Provides what docs/serve-an-application.md takes from the internet: its images in the bundle /media/kubeadm-ha/examples, and
 * the generated manifests and the chart in a folder, which it returns.
 */
export async function provideExamples(lab: Lab): Promise<string> {
    await ensure("bundle", "traefik", "addons", "database");
    const folder = join(lab.folder, "examples");
    const [bundle, files, scratch] = ["bundle", "files", "scratch"].map((part) => join(folder, part));
    rmSync(folder, { recursive: true, force: true });
    await writeBundle(bundle, scratch);
    cpSync(join(pieceFolder("addons"), "charts/cert-manager"), join(files, "cert-manager"), { recursive: true });
    cpSync(join(projectFolder, "examples/database"), scratch, { recursive: true });
    useBuiltManifests(scratch);
    for (const part of generated) {
        const manifest = execFileSync(kubectlPath(), ["kustomize", join(scratch, part)], { maxBuffer: 1 << 26 });
        writeFileSync(join(files, `${part}.yaml`), manifest);
    }
    rmSync(scratch, { recursive: true });
    await lab.shelve("examples", bundle);
    return files;
}

/** The folders of examples/database that build on a download. */
const generated = ["storage", "operator"];

/** Replaces the downloads in a copy of examples/database by the same manifests from the piece `database`. */
export function useBuiltManifests(copy: string): void {
    for (const file of generated.map((part) => join(copy, part, "kustomization.yaml"))) {
        const text = readFileSync(file, "utf8");
        const [url] = /https:\S+/.exec(text) as RegExpExecArray;
        copyFileSync(join(pieceFolder("database"), basename(url)), join(dirname(file), basename(url)));
        writeFileSync(file, text.replace(url, basename(url)));
    }
}

/** Hosts import each archive in a bundle's folder `images`. */
async function writeBundle(bundle: string, scratch: string): Promise<void> {
    cpSync(pieceFolder("bundle"), bundle, { recursive: true });
    const run = async (program: string, args: string[]): Promise<void> => void execFileSync(program, args);
    const ofNodes = await readImageArchive(join(bundle, "images/node.tar"), { run, scratch });
    const flannel = ofNodes.find(({ name }) => name.includes("/flannel:")) as Image;
    const built = await Promise.all([traefikImage(), ...certManagerImages()]);
    const busyboxes = busyboxNames.map((name) => ({ ...flannel, name }));
    await writeImageArchive(join(bundle, "images/examples.tar"), [...built, ...busyboxes]);
    copyFileSync(join(pieceFolder("database"), "images.tar"), join(bundle, "images/database.tar"));
    rmSync(join(bundle, "SHA256SUMS"));
    await writeSha256Sums(bundle);
}
