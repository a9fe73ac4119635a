import { z } from "zod";
import type { FileText } from "../files/decode";
import { readText } from "../files/readText";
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

/** Returns the text that hosts get. @throws FileError */
export function textOf(given: TextOrFile): string {
    return readGiven(given).text;
}
