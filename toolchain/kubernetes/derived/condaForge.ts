import { rmSync } from "node:fs";
import { join } from "node:path";
import { commandOnPath } from "../../commandOnPath";
import { SourceRefused, type Workshop } from "../../piece";
import { hostArchitecture } from "../architecture";

const packages = ["kubernetes-client", "kubernetes-node", "kubernetes-server"];

/** Installs conda-forge's build of Kubernetes into the scratch folder, and returns the folder with its programs. */
export async function kubernetesFromCondaForge(version: string, build: string, workshop: Workshop): Promise<string> {
    if (hostArchitecture() !== "amd64") {
        throw new SourceRefused(`conda-forge's build ${build} of Kubernetes ${version} is for amd64 only`);
    }
    const micromamba = commandOnPath("micromamba");
    if (!micromamba) {
        throw new SourceRefused(`Kubernetes ${version} comes from conda-forge, which needs micromamba on the PATH`);
    }
    const prefix = join(workshop.scratch, "conda-forge");
    rmSync(prefix, { recursive: true, force: true });
    workshop.say("installs Kubernetes from conda-forge");
    await workshop.run(micromamba, [
        ...["create", "--yes", "--prefix", prefix, "--no-deps", "--override-channels", "--channel", "conda-forge"],
        ...packages.map((name) => `${name}=${version}=${build}`),
    ]);
    return join(prefix, "bin");
}
