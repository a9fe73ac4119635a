import { accessSync, constants, statSync } from "node:fs";
import { delimiter, join } from "node:path";
import { cacheRoot } from "./cache";

/** Folders of programs for administrators, which are not on every user's PATH. */
const administratorsFolders = ["/usr/local/sbin", "/usr/sbin", "/sbin"];

/** Returns the full path of a command on PATH or in the folders for administrators, or undefined if there is none. */
export function commandOnPath(command: string): string | undefined {
    return searchPath()
        .map((folder) => join(folder, command))
        .find(isProgram);
}

/** Returns the same without the project's cache: a piece must not be made from an older build of itself on PATH. */
export function commandOfTheMachine(command: string): string | undefined {
    return searchPath()
        .filter((folder) => !folder.startsWith(cacheRoot()))
        .map((folder) => join(folder, command))
        .find(isProgram);
}

/** After `sudo env "PATH=$PATH"`, root has a user's PATH. The lab's scripts and dpkg need the folders for administrators. */
export function completePathOfRoot(): void {
    if (process.getuid?.() === 0) {
        process.env.PATH = [...new Set(searchPath())].join(delimiter);
    }
}

function searchPath(): string[] {
    return [...(process.env.PATH ?? "").split(delimiter).filter(Boolean), ...administratorsFolders];
}

function isProgram(path: string): boolean {
    try {
        accessSync(path, constants.X_OK);
        return statSync(path).isFile();
    } catch {
        return false;
    }
}
