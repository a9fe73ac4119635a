import { copyFileSync, mkdirSync } from "node:fs";
import { join } from "node:path";
import type { Piece } from "../piece";
import { buildPart } from "./buildPart";
import type { GoPart } from "./goParts";

/** The newest of 1.7, which Ubuntu 22.04 and 24.04 have. */
const version = "1.7.35";

const containerdModule = "github.com/containerd/containerd";
const programs = ["containerd", "containerd-shim-runc-v2", "ctr"];

const part: GoPart = {
    module: `modules/containerd-${version}`,
    cpuSeconds: 150,
    packages: programs.map((program) => `${containerdModule}/cmd/${program}`),
    tags: ["no_btrfs", "no_zfs", "no_devmapper", "no_aufs", "netgo", "osusergo", "static_build"],
    variables: {
        [`${containerdModule}/version.Package`]: containerdModule,
        [`${containerdModule}/version.Version`]: `v${version}`,
    },
};

/** containerd 1.7, for tests: most clusters that were made by hand on Ubuntu have it. */
export const oldContainerd: Piece = {
    name: "containerd-1",
    version,
    recipe: ["kubernetes/oldContainerd.ts", "kubernetes/buildPart.ts", `kubernetes/${part.module}`],
    buildTools: ["go"],
    sources: [
        {
            title: "build from Go modules",
            async make(into, workshop) {
                const built = await buildPart(part, workshop);
                mkdirSync(join(into, "bin"));
                for (const program of programs) {
                    copyFileSync(join(built, program), join(into, "bin", program));
                }
            },
        },
    ],
};
