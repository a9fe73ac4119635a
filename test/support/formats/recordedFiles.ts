import { chmodSync, lutimesSync, mkdirSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import type { RecordedFile } from "./fixtures";

/** Writes recorded files below a folder, with their modes and times. */
export function writeRecorded(root: string, files: RecordedFile[]): void {
    for (const { path, kind, mode, content } of files) {
        const target = join(root, path);
        mkdirSync(kind === "folder" ? target : dirname(target), { recursive: true });
        if (kind === "link") {
            rmSync(target, { force: true });
            symlinkSync(content, target);
            continue;
        }
        if (kind === "file") {
            writeFileSync(target, content, "latin1");
        }
        chmodSync(target, mode);
    }
    // Afterwards, because a new file changes the time of its folder.
    for (const { path, modified } of files) {
        lutimesSync(join(root, path), modified / 1000, modified / 1000);
    }
}
