import { copyFileSync, mkdirSync, rmSync } from "node:fs";
import { join } from "node:path";
import { commandOnPath } from "./commandOnPath";
import { type Piece, SourceRefused, type Workshop } from "./piece";

/** That of examples/application/traefik.yaml. */
const version = "3.7.1";

/** An ingress controller, for the test of docs/serve-an-application.md. */
export const traefik: Piece = {
    name: "traefik",
    version,
    recipe: ["traefik.ts"],
    buildTools: [],
    sources: [{ title: "conda-forge's build", make }],
};

async function make(into: string, workshop: Workshop): Promise<void> {
    const micromamba = commandOnPath("micromamba");
    if (!micromamba) {
        throw new SourceRefused("Traefik comes from conda-forge, which needs micromamba on the PATH");
    }
    const prefix = join(workshop.scratch, "conda-forge");
    rmSync(prefix, { recursive: true, force: true });
    await workshop.run(micromamba, [
        ...["create", "--yes", "--prefix", prefix, "--no-deps", "--override-channels", "--channel", "conda-forge"],
        `traefik==${version}`,
    ]);
    mkdirSync(join(into, "bin"));
    copyFileSync(join(prefix, "bin", "traefik"), join(into, "bin", "traefik"));
}
