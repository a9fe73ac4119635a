import { z } from "zod";
import type { FileText } from "../files/decode";
import { FileError, orFileError } from "../files/fileError";
import { readText } from "../files/readText";
import { readYaml } from "../files/readYaml";
import { filePath } from "./formats";

/** Text, or the file that contains it, relative to the project. */
export type TextOrFile = string | { file: string };

/** @param what name of the text with its article: "a patch" */
export function textOrFile(what: string) {
    return z.union([z.string().min(1), z.strictObject({ file: filePath })], {
        error: `is neither the text of ${what} nor { file: PATH }`,
    });
}

/** @throws FileError */
export function readGiven(given: TextOrFile): FileText {
    return typeof given === "string"
        ? { text: given.replace(/^\uFEFF/, ""), source: "the text" }
        : readText(given.file);
}

/**
 * Returns the text that hosts get. A UTF-8 BOM stays before YAML, where it does no harm, because a changed text restarts
 * nodes. Before a certificate or a list of tokens, it would spoil the first one.
 * @throws FileError
 */
export function textOf(given: TextOrFile): string {
    const file = readGiven(given);
    const hasBom = typeof given === "string" ? given !== file.text : file.hasUtf8Bom;
    return hasBom && isYaml(file) ? `\uFEFF${file.text}` : file.text;
}

function isYaml(file: FileText): boolean {
    const documents = orFileError(() => readYaml(file, { of: "kubernetes", allowsDuplicateKeys: true }));
    return !(documents instanceof FileError) && documents.every(({ value }) => typeof value === "object");
}
