import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

/** Ways in which editors and shells save the same text. */
export const savedAs: Record<string, (text: string) => Buffer> = {
    "UTF-8": (text) => Buffer.from(text),
    "UTF-8 with a BOM": (text) => Buffer.from(`\uFEFF${text}`),
    "UTF-16LE": (text) => Buffer.from(`\uFEFF${text}`, "utf16le"),
    "UTF-16BE": (text) => Buffer.from(`\uFEFF${text}`, "utf16le").swap16(),
};

/** Returns a function that writes a file and returns its path. The files are removed after the calling suite. */
export function userFiles(): (content: string | Buffer, name?: string) => string {
    let folder: string;
    let count = 0;
    before(() => {
        folder = mkdtempSync(join(tmpdir(), "user-files-"));
    });
    after(() => rmSync(folder, { recursive: true }));
    return (content, name = `${++count}.yaml`) => {
        writeFileSync(join(folder, name), content);
        return join(folder, name);
    };
}
