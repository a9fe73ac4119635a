import { execFileSync } from "node:child_process";
import { mkdirSync } from "node:fs";
import { join } from "node:path";
import type { Lab } from "../../../lab/lab";
import { pieceFolder } from "../../../toolchain/locate";
import { projectFolder } from "../../../toolchain/projectState";

const onHost = "/media/kubeadm-ha/checkout";
const parts = ["cli", "components", "config", "lab", "node_modules", "package.json", "toolchain", "tsconfig.json"];

/** Gives the hosts of a lab what they need to run a lab themselves: this checkout, Node.js and a root file system. */
export async function shelveCheckout(lab: Lab): Promise<void> {
    const copy = join(lab.folder, "checkout");
    const pieces = join(copy, "cache", "pieces");
    mkdirSync(pieces, { recursive: true });
    mkdirSync(join(copy, ".state"));
    execFileSync("cp", ["--archive", ...parts, copy], { cwd: projectFolder });
    execFileSync("cp", [process.execPath, join(copy, "node")]);
    execFileSync("cp", ["--archive", pieceFolder("lab-rootfs"), pieces]);
    await lab.shelve("checkout", copy);
}

/** Returns the shell command for a host that does what `npm run lab -- WORDS` does. The shelf is read-only. */
export function labCommandOnHost(words: string): string {
    return `cd ${onHost} && mkdir -p /srv/state && { mountpoint --quiet .state || mount --bind /srv/state .state; } &&
        KUBEADM_HA_CACHE=${onHost}/cache ./node --require=tsx/cjs lab/main.ts ${words}`;
}

/** Returns the shell command for a host that runs a script on a host of its own lab. The script is on stdin. */
export function sshOnHost(innerHost: string): string {
    return `ssh -F /srv/state/lab/dev/ssh_config -o ConnectTimeout=60 ${innerHost} bash -e`;
}
