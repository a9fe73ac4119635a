import { isTree } from "../defaults/merge";
import { FileError, orFileError } from "../files/fileError";
import { readText } from "../files/readText";
import type { ClusterConfig } from "../schema/cluster";

/** Where an argument is looked for: only in the configuration, or also in the files that it names. */
export type Reach = "inline" | "with files";

/**
 * Returns `kubeadm` as one text in which to look for an argument. Comments in patches and files are left out. The
 * configuration may be unchecked.
 */
export function kubeadmText({ kubeadm }: Pick<ClusterConfig, "kubeadm">, reach: Reach): string {
    const textsOf = (entries: unknown): string[][] =>
        Object.entries(entries ?? {}).map(([name, given]) => [name, contentOf(given, reach).replace(/(^|\s)#.*/g, "")]);
    return JSON.stringify({ ...kubeadm, patches: textsOf(kubeadm?.patches), files: textsOf(kubeadm?.files) });
}

function contentOf(given: unknown, reach: Reach): string {
    if (typeof given === "string") {
        return given;
    }
    const path = reach === "with files" && isTree(given) ? given.file : undefined;
    const file = typeof path === "string" ? orFileError(() => readText(path)) : undefined;
    return !file || file instanceof FileError ? "" : file.text;
}
