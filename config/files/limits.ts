import { FileError } from "./fileError";

/** Largest file or download. Calico's manifest has 0.3 MiB, and a workers file with 5,000 hosts about 1 MiB. */
export const maxBytes = 16 * 2 ** 20;

export function tooLarge(source: string): FileError {
    return new FileError(`${source} is larger than the limit of ${maxBytes / 2 ** 20} MiB; is it the right file?`);
}

/** Most levels of mappings and lists in YAML. Large CustomResourceDefinitions have about 30. */
export const maxDepth = 100;

/** Most text that the aliases of one YAML file may stand for. */
export const maxAliasBytes = 32 * 2 ** 20;

/** Most lines and commas in YAML. They stand for its values, each of which takes about 1 KiB while it is parsed. */
export const maxLinesAndCommas = 500_000;
