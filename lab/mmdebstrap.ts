import { execFileSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { SourceRefused, type Workshop } from "../toolchain/piece";

/** Codenames by release. The first is the default of a lab host. */
export const codenames = { 12: "bookworm", 13: "trixie" } as const;

/**
 * mmdebstrap mounts /dev and /proc in the tree, and its children outlive it. With namespaces of its own, that end with
 * the process that asked for the tree, nothing of this can meet whoever clears up after a try that was cut off.
 */
const contained = [
    ...["setpriv", "--pdeathsig", "KILL"],
    ...["unshare", "--mount", "--pid", "--fork", "--kill-child", "--mount-proc"],
];

/** Writes Debian's packages into a folder or a tar file. They come from the mirrors that this machine uses. */
export async function mmdebstrap(
    codename: string,
    target: string,
    options: string[],
    workshop: Workshop,
): Promise<void> {
    if (process.platform !== "linux" || process.getuid?.() !== 0) {
        throw new SourceRefused("only root on Linux can make it, and only there can there be a lab");
    }
    const settings = join(workshop.scratch, "apt.conf");
    writeFileSync(settings, machinesAptSettings());
    const [command, ...containment] = contained;
    await workshop.run(command, [
        ...containment,
        "mmdebstrap",
        "--mode=root",
        `--aptopt=${settings}`,
        ...options,
        codename,
        target,
        ...machinesAptSources(codename),
    ]);
}

/** How this machine reaches its mirrors (proxies and the like), for mmdebstrap's apt, which does not look there itself. */
function machinesAptSettings(): string {
    const all = execFileSync("apt-config", ["dump"], { encoding: "utf8" }).split("\n");
    return all.filter((line) => /^Acquire::(https?|Check-|Retries)/.test(line)).join("\n");
}

/**
 * Returns the mirrors from which this machine has its Debian packages, for another release if necessary. If there are
 * none, mmdebstrap's default is right.
 */
function machinesAptSources(codename: string): string[] {
    const format = "deb $(REPO_URI) $(RELEASE) $(COMPONENT)";
    const args = ["indextargets", "--format", format, "Created-By: Packages", "Origin: Debian"];
    const lines = execFileSync("apt-get", args, { encoding: "utf8" }).split("\n");
    const known = Object.values(codenames).join("|");
    return [...new Set(lines)]
        .filter((line) => new RegExp(` (${known})`).test(line))
        .map((line) => line.replace(new RegExp(` (${known})`), ` ${codename}`));
}
