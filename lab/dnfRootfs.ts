import type { Piece, Workshop } from "../toolchain/piece";
import { labRootfs } from "./rootfs";

/** Debian 12 has the dnf (4.14) and the firewalld (1.3) of Enterprise Linux 9. */
const [plain] = labRootfs;

const packages = ["createrepo-c", "dnf", "firewalld", "network-manager", "rpm", "ufw"];

/** A test starts the ones that it wants. */
const services = ["firewalld", "NetworkManager", "ufw"];

/**
 * The root file system of a lab host with Debian's builds of dnf, rpm, firewalld, ufw and NetworkManager. Only
 * test/cluster/rhel.test.ts needs it.
 */
export const dnfRootfs: Piece = {
    name: "lab-rootfs-dnf",
    version: plain.version,
    recipe: [...plain.recipe, "../lab/dnfRootfs.ts"],
    buildTools: plain.buildTools,
    sources: plain.sources.map(({ title, make }) => ({
        title,
        make: (into, workshop) => make(into, withMorePackages(workshop)),
    })),
};

function withMorePackages(workshop: Workshop): Workshop {
    const more = [
        `--include=${packages.join()}`,
        `--customize-hook=systemctl --root="$1" disable ${services.join(" ")}`,
    ];
    const run: Workshop["run"] = (command, args, options) =>
        workshop.run(
            command,
            args.flatMap((arg) => (arg === "mmdebstrap" ? [arg, ...more] : [arg])),
            options,
        );
    return Object.assign(Object.create(workshop), { run });
}
