import { cpSync } from "node:fs";
import { join } from "node:path";
import { buildGoProgram } from "../goBuild";
import type { Piece, Workshop } from "../piece";
import { versions } from "../versions";

/** Like the piece `pulumi`, but its CLI is compiled with all that withoutClouds.ts leaves out. */
export const fullEngine: Piece = {
    name: "full-engine",
    version: versions.engine,
    recipe: ["goFlags.ts", "pulumi/engine", "pulumi/fullEngine.ts"],
    buildTools: ["go"],
    dependsOn: ["pulumi"],
    sources: [{ title: "build from Go modules", make: build }],
};

async function build(into: string, workshop: Workshop): Promise<void> {
    // The engine warns of a language host that is not in its own folder.
    const filter = (path: string): boolean => path !== join(workshop.piece("pulumi"), "bin", "pulumi");
    cpSync(join(workshop.piece("pulumi"), "bin"), join(into, "bin"), { recursive: true, filter });
    await buildGoProgram(
        {
            module: join(__dirname, "engine"),
            package: "github.com/pulumi/pulumi/pkg/v3/cmd/pulumi",
            output: join(into, "bin", "pulumi"),
            variables: { "github.com/pulumi/pulumi/sdk/v3/go/common/version.Version": `v${versions.engine}` },
            cpuSeconds: 300,
        },
        workshop,
    );
}
