import { execFileSync } from "node:child_process";
import { projectFolder } from "../toolchain/projectState";

/** A version of kubeadm-ha in a comparison. */
export interface Side {
    title: string;
    /** Default: the present code. */
    commit?: string;
}

const git = (...args: string[]): string => execFileSync("git", args, { cwd: projectFolder, encoding: "utf8" }).trim();

/** Such as "0.4.0 at 1722078b": several commits have the same version. */
export function versionAt(commit: string): string {
    return `${JSON.parse(git("show", `${commit}:package.json`)).version} at ${git("rev-parse", "--short=8", commit)}`;
}

/** The present code, and the commit of `--against`. */
export function sidesOf(against?: string): Side[] {
    return [{ title: "this version" }, ...(against ? [{ title: versionAt(against), commit: against }] : [])];
}
