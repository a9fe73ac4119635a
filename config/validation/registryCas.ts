import { certificatesIn } from "../files/readCertificates";
import type { CompleteClusterConfig } from "../schema/cluster";
import type { TextOrFile } from "../schema/textOrFile";
import type { Mistake } from "./configError";
import { textMistakes } from "./files";
import { sayPath, valueAt } from "./settingPath";

const root = "cluster.containerd.registryCas";
const mirrors = ["plugins", "io.containerd.cri.v1.images", "registry", "mirrors"];

/** Finds CAs of registries that cannot be read, or that containerd would not use. */
export function registryCaMistakes({ containerd, pools = {} }: CompleteClusterConfig): Mistake[] {
    const cas = Object.entries(containerd.registryCas ?? {});
    if (cas.length === 0) {
        return [];
    }
    const withMirrors = [["containerd"], ...Object.keys(pools).map((name) => ["pools", name, "containerd"])]
        .map((path) => [...path, ...mirrors])
        .filter((path) => Object.keys(valueAt({ containerd, pools }, path) ?? {}).length > 0);
    return [
        ...cas.flatMap(([registry, given]) => caMistakes(given, sayPath(root, [registry]))),
        ...withMirrors.map((path) => ({
            path: sayPath("cluster", path),
            words: `makes containerd ignore the CAs of ${root}; replace it by hosts.toml files, or add the CAs to the hosts' own CAs instead (docs/hosts.md#private-registries)`,
        })),
    ];
}

function caMistakes(given: TextOrFile, path: string): Mistake[] {
    return typeof given === "string" && !given.includes("-----BEGIN ")
        ? [{ path, words: "the text contains no certificate in PEM format; to name a file, write { file: PATH }" }]
        : textMistakes(given, path, "./registry-ca.crt", certificatesIn);
}
