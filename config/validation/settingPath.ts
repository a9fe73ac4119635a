/** Path of a setting below the root of a configuration, in zod's form. */
export type SettingPath = readonly PropertyKey[];

/** Formats a path for messages: cluster.masters[2].labels["example.com/disk"]. */
export function sayPath(root: string, path: SettingPath): string {
    return path.reduce<string>((said, part) => {
        if (typeof part === "number") {
            return `${said}[${part}]`;
        }
        const key = String(part);
        return /^[\w-]+$/.test(key) ? `${said}.${key}` : `${said}[${JSON.stringify(key)}]`;
    }, root);
}

/** Returns the value at a path; undefined if there is none. */
export function valueAt(input: unknown, path: SettingPath): unknown {
    return path.reduce<unknown>((value, part) => (value as Record<PropertyKey, unknown> | undefined)?.[part], input);
}

/** Checks whether a formatted path is the same as another one or below it. */
export function isAtOrBelow(path: string, other: string): boolean {
    return path === other || path.startsWith(`${other}.`) || path.startsWith(`${other}[`);
}

/** Returns a formatted path and those above it. */
export function pathsAtOrAbove(path: string): string[] {
    return [...[...path.matchAll(/[.[]/g)].map(({ index }) => path.slice(0, index)), path];
}
