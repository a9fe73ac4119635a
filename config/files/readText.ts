import { closeSync, openSync, readSync } from "node:fs";
import { homedir } from "node:os";
import { join } from "node:path";
import { decode, type FileText } from "./decode";
import { FileError } from "./fileError";
import { maxBytes, tooLarge } from "./limits";

const causes: Record<string, string> = {
    ENOENT: "does not exist (paths are relative to the project)",
    ENOTDIR: "does not exist (paths are relative to the project)",
    EISDIR: "is a folder, but must be a file",
    EACCES: "cannot be read: permission denied",
};

/**
 * Reads a file that the configuration names.
 * @param file relative to the project or, after "~/", to the home folder
 * @throws FileError
 */
export function readText(file: string): FileText {
    const source = JSON.stringify(file);
    let bytes: Buffer;
    try {
        bytes = firstBytes(fullPath(file));
    } catch (error) {
        const { code = "", message } = error as NodeJS.ErrnoException;
        throw new FileError(`${source} ${causes[code] ?? `cannot be read: ${message}`}`);
    }
    if (bytes.length > maxBytes) {
        throw tooLarge(source);
    }
    return decode(bytes, source);
}

/** Replaces "~/" by the home folder. */
export function fullPath(file: string): string {
    return file.startsWith("~/") ? join(homedir(), file.slice(2)) : file;
}

/** Stops just beyond the limit. The size cannot be asked first, because a pipe has none. */
function firstBytes(path: string): Buffer {
    const descriptor = openSync(path, "r");
    try {
        const chunks: Buffer[] = [];
        for (let total = 0, count = 1; count > 0 && total <= maxBytes; total += count) {
            const chunk = Buffer.allocUnsafe(2 ** 16);
            count = readSync(descriptor, chunk);
            chunks.push(chunk.subarray(0, count));
        }
        return Buffer.concat(chunks);
    } finally {
        closeSync(descriptor);
    }
}
