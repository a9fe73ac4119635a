import { join } from "node:path";
import { policyAgent } from "../../config/networkAddons";
import { goArchitecture } from "../go";
import { composeImage, layerOf, writeImageArchive } from "../kubernetes/ociImage";
import { pullImage } from "../kubernetes/registry";
import { fileEntry } from "../kubernetes/tar";
import type { Piece, Workshop } from "../piece";

/** `images.tar` with kube-network-policies, for its long test. kubernetes/modules/wrap.sh has made the folder `module`. */
export const policyAgentImage: Piece = {
    name: "policy-agent",
    version: policyAgent.version,
    recipe: ["policyAgent", "kubernetes/ociImage.ts", "kubernetes/tar.ts"],
    buildTools: ["go"],
    sources: [
        { title: "official download", make: download },
        { title: "build from Go modules", make: build },
    ],
};

async function download(into: string, workshop: Workshop): Promise<void> {
    await writeImageArchive(join(into, "images.tar"), [await pullImage(policyAgent.image, goArchitecture(), workshop)]);
}

/** Source: kubernetes-sigs/kube-network-policies, Dockerfile and build-standard in Makefile */
async function build(into: string, workshop: Workshop): Promise<void> {
    const program = join(workshop.scratch, "netpol");
    await workshop.compile({
        title: policyAgent.name,
        cpuSeconds: 200,
        cwd: join(__dirname, "module"),
        command: ["build", "-v", "-ldflags", "-s -w", "-o", program],
        packages: ["sigs.k8s.io/kube-network-policies/cmd/kube-network-policies/standard"],
    });
    const image = composeImage({
        name: policyAgent.image,
        architecture: goArchitecture(),
        created: new Date(0).toISOString(),
        config: { Entrypoint: [] },
        layers: [await layerOf([fileEntry("bin/netpol", program, 0o755)])],
    });
    await writeImageArchive(join(into, "images.tar"), [image]);
}
