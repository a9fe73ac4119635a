import { copyFileSync, mkdirSync } from "node:fs";
import { join } from "node:path";
import { fromCondaForge } from "./condaForge";
import type { Piece, Workshop } from "./piece";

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
    const prefix = await fromCondaForge(`traefik==${version}`, ["--no-deps"], workshop);
    mkdirSync(join(into, "bin"));
    copyFileSync(join(prefix, "bin", "traefik"), join(into, "bin", "traefik"));
}
