import { mkdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { policyAgent } from "../../../config/networkAddons";
import { composeImage, layerOf, writeImageArchive } from "../../../toolchain/kubernetes/ociImage";
import { textEntry } from "../../../toolchain/kubernetes/tar";
import { nodeSoftware } from "../../../toolchain/kubernetes/versions";
import { constantsAddress, constantsText } from "./kubeadmSource";
import { publishImages } from "./publishImages";
import { publishReleases } from "./publishReleases";
import { bundleReleases } from "./releases";

/** A made-up patch, whose images differ from those of each recorded release. */
export const smallVersion = "1.34.99";

const ofKubeadm = [
    ...["apiserver", "controller-manager", "scheduler", "proxy"].map((name) => `kube-${name}:v${smallVersion}`),
    ...["etcd:3.6.99-0", "coredns/coredns:v1.12.99", "pause:3.10.99"],
].map((name) => `registry.k8s.io/${name}`);

export const smallImages: string[] = [
    ...ofKubeadm,
    "registry.k8s.io/etcd:3.5.33-0", // for the upgrade to 1.34
    `ghcr.io/flannel-io/flannel:v${nodeSoftware.flannel}`,
    policyAgent.image,
];

/** Publishes it for both architectures in FOLDER/files. Each program and each image says "made for ARCHITECTURE". */
export async function publishSmallRelease(folder: string): Promise<void> {
    const files = join(folder, "files");
    const archives: string[] = [];
    for (const architecture of ["amd64", "arm64"]) {
        const mark = `made for ${architecture}`;
        const program = join(folder, `program-${architecture}`);
        // Long enough to be interrupted in the middle.
        const script = `#!/bin/sh\nprintf '%s\\n' ${ofKubeadm.join(" ")}\n${`# ${mark}\n`.repeat(50_000)}`;
        writeFileSync(program, script, { mode: 0o755 });
        await publishReleases(files, bundleReleases(smallVersion, architecture), () => program);
        const layers = [await layerOf([textEntry("program", mark)])];
        const spec = { architecture, created: "2026-01-01T00:00:00Z", config: { Entrypoint: [mark] }, layers };
        const archive = join(folder, `images-${architecture}.tar`);
        await writeImageArchive(
            archive,
            smallImages.map((name) => composeImage({ name, ...spec })),
        );
        archives.push(archive);
    }
    await publishImages(files, archives);
    const source = join(files, constantsAddress(smallVersion));
    mkdirSync(dirname(source), { recursive: true });
    writeFileSync(source, constantsText({ 33: "3.5.24-0", 34: "3.6.99-0" }, "1.12.99", "3.10.99"));
}
