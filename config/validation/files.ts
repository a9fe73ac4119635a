import { statSync } from "node:fs";
import type { FileText } from "../files/decode";
import { sayUrl } from "../files/download";
import { FileError, orFileError } from "../files/fileError";
import { readManifest } from "../files/readManifest";
import { readText } from "../files/readText";
import { readValues } from "../files/readValues";
import type { CompleteClusterConfig } from "../schema/cluster";
import { readGiven, type TextOrFile } from "../schema/textOrFile";
import type { Mistake } from "./configError";
import { sayPath } from "./settingPath";

/** Throws a FileError if the content is wrong. */
type ContentCheck = (file: FileText) => unknown;

/** Finds configured files that cannot be read, and a broken manifest. Files for SSH are checked when they are read. */
export function fileMistakes({ network: { cni }, kubeadm: { files }, etcd }: CompleteClusterConfig): Mistake[] {
    const ofControlPlane = Object.entries(files).flatMap(([name, given]) =>
        textMistakes(given, sayPath("cluster.kubeadm.files", [name]), "./audit-policy.yaml"),
    );
    const ofNetwork = typeof cni === "string" ? [] : manifestMistakes("cluster.network.cni.manifest", cni.manifest);
    const ofEtcd =
        etcd.topology === "existing"
            ? (["caFile", "certificateFile"] as const).flatMap((setting) =>
                  readMistakes(etcd[setting], `cluster.etcd.${setting}`),
              )
            : [];
    return [...ofNetwork, ...ofControlPlane, ...ofEtcd];
}

/** Checks whether a path, relative to the project, is a file. */
export function isFile(path: string): boolean {
    try {
        return statSync(path).isFile();
    } catch {
        return false;
    }
}

/** Returns a mistake if the text is in a file that cannot be read, or fails the check. */
export function textMistakes(given: TextOrFile, path: string, example: string, check?: ContentCheck): Mistake[] {
    return typeof given === "string"
        ? contentMistakes(readGiven(given), path, check)
        : readMistakes(given.file, `${path}.file`, example, check);
}

function readMistakes(file: string, path: string, example?: string, check?: ContentCheck): Mistake[] {
    const text = orFileError(() => readText(file));
    return text instanceof FileError ? [{ path, words: text.message, example }] : contentMistakes(text, path, check);
}

function contentMistakes(file: FileText, path: string, check?: ContentCheck): Mistake[] {
    const result = orFileError(() => check?.(file));
    return result instanceof FileError ? [{ path, words: result.message }] : [];
}

/** Finds a manifest that cannot be read. It downloads nothing. */
export function manifestMistakes(path: string, place: string): Mistake[] {
    if (place.startsWith("https://")) {
        return [];
    }
    if (/^[a-z]+:\/\//.test(place)) {
        return [
            {
                path,
                words: `${sayUrl(place)} is neither a file nor an https:// URL; other URLs are refused, because the manifest gets full rights in the cluster`,
                example: "https://example.com/calico.yaml",
            },
        ];
    }
    return readMistakes(place, path, "./calico.yaml", readManifest);
}

/** Finds a file with a chart's values that cannot be read. It downloads nothing. */
export function valuesMistakes(path: string, place: string): Mistake[] {
    return place.startsWith("https://") ? [] : readMistakes(place, path, "./values.yaml", readValues);
}
