import { copyFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import type { Piece } from "../toolchain/piece";
import { codenames, mmdebstrap } from "./mmdebstrap";

/** Debian 13's build of sudo-rs, which is the sudo of Ubuntu 26.04. Only test/cluster/sudoRs.test.ts needs it. */
export const sudoRs: Piece = {
    name: "sudo-rs",
    version: "13",
    recipe: ["../lab/sudoRs.ts", "../lab/mmdebstrap.ts"],
    buildTools: ["debian-archive-keyring", "mmdebstrap"],
    sources: [
        {
            title: "Debian packages",
            async make(into, workshop) {
                const root = join(workshop.scratch, "root");
                rmSync(root, { recursive: true, force: true });
                await mmdebstrap(codenames[13], root, ["--variant=extract", "--include=sudo-rs"], workshop);
                copyFileSync(join(root, "usr/lib/cargo/bin/sudo"), join(into, "sudo"));
            },
        },
    ],
};
