import {
    chmodSync,
    lchownSync,
    lstatSync,
    mkdirSync,
    readdirSync,
    readFileSync,
    readlinkSync,
    rmSync,
    symlinkSync,
    writeFileSync,
} from "node:fs";

/** The user that steps run as: "nobody" if the tests run as root, so that no step can change this machine. */
export const stepUser = process.getuid?.() === 0 ? { uid: 65534, gid: 65534 } : undefined;

interface Entry {
    kind: "file" | "folder" | "link";
    mode: number;
    content: string;
}

/** Copy of a folder in memory, by absolute path. A folder comes before its content. */
export type FileTree = Map<string, Entry>;

/** Leaves out a host's scripts and logs. */
export function readTree(folder: string, tree: FileTree = new Map()): FileTree {
    for (const name of readdirSync(folder).filter((name) => name !== "scripts" && name !== "log")) {
        const path = `${folder}/${name}`;
        const stats = lstatSync(path);
        const mode = stats.mode & 0o777;
        if (stats.isDirectory()) {
            readTree(path, tree.set(path, { kind: "folder", mode, content: "" }));
        } else if (stats.isSymbolicLink()) {
            tree.set(path, { kind: "link", mode, content: readlinkSync(path) });
        } else {
            tree.set(path, { kind: "file", mode, content: stats.size === 0 ? "" : readFileSync(path, "utf8") });
        }
    }
    return tree;
}

export function changedPaths(from: FileTree, to: FileTree): string[] {
    return [...new Set([...to.keys(), ...from.keys()])].filter((path) => {
        const [one, other] = [from.get(path), to.get(path)];
        return one?.kind !== other?.kind || one?.mode !== other?.mode || one?.content !== other?.content;
    });
}

/** Makes the folder equal to the copy. */
export function writeTree(folder: string, tree: FileTree): void {
    for (const path of changedPaths(readTree(folder), tree)) {
        const entry = tree.get(path);
        if (entry?.kind !== "folder") {
            rmSync(path, { recursive: true, force: true });
        }
        if (entry) {
            writeEntry(path, entry);
        }
    }
}

function writeEntry(path: string, { kind, mode, content }: Entry): void {
    if (kind === "link") {
        symlinkSync(content, path);
    } else {
        kind === "folder" ? mkdirSync(path, { recursive: true }) : writeFileSync(path, content);
        chmodSync(path, mode);
    }
    if (stepUser) {
        lchownSync(path, stepUser.uid, stepUser.gid);
    }
}
