import { join } from "node:path";
import type { Piece } from "../toolchain/piece";

const base = "lab-rootfs@13";

/**
 * Root file system of the lab's virtual machines: that of the other hosts, with a kernel and what a kernel needs. The
 * piece's folder contains it in `root/`.
 */
export const labVmImage: Piece = {
    name: "lab-vm",
    version: "13",
    recipe: ["../lab/vmImage.ts", "../lab/vmImage"],
    buildTools: [],
    dependsOn: [base],
    sources: [
        {
            title: "Debian packages",
            // In namespaces that end with this process, so that no mount and no child outlives a try that was cut off.
            make: (into, workshop) =>
                workshop.run("setpriv", [
                    ...["--pdeathsig", "KILL", "unshare", "--mount", "--pid", "--fork", "--kill-child"],
                    ...[join(__dirname, "vmImage", "make.sh"), join(workshop.piece(base), "root"), join(into, "root")],
                ]),
        },
    ],
};
