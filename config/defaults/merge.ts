import { isTree, type Tree } from "../files/tree";

export { isTree, type Tree };

/** Argument, environment variable or volume in a list of kubeadm's configuration. */
type Named = { name: string };

/**
 * Returns `base` with the values of `over`, without changing either. Mappings are merged. In lists of objects with a name,
 * an entry of `over` replaces all entries of `base` with its name. All other values, including lists, are replaced.
 */
export function merge(base: Tree, over: Tree): Tree {
    const merged: Tree = { ...base };
    for (const [key, value] of Object.entries(over)) {
        merged[key] = mergeOne(merged[key], value);
    }
    return merged;
}

function mergeOne(below: unknown, value: unknown): unknown {
    if (isTree(below) && isTree(value)) {
        return merge(below, value);
    }
    if (isNamedList(below) && isNamedList(value)) {
        const names = new Set(value.map(({ name }) => name));
        return [...below.filter(({ name }) => !names.has(name)), ...value];
    }
    return value;
}

export function isNamedList(value: unknown): value is Named[] {
    return Array.isArray(value) && value.every((one) => isTree(one) && typeof one.name === "string");
}
