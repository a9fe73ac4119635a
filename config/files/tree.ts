/** Tree of plain values, as in YAML and TOML. */
export type Tree = { [key: string]: unknown };

export function isTree(value: unknown): value is Tree {
    return typeof value === "object" && value !== null && !Array.isArray(value);
}
