import { closest, distance } from "fastest-levenshtein";
import { type JsonSchema, schemaAt, settingNames, variants } from "../schema/jsonSchema";
import { type SettingPath, sayPath, valueAt } from "./settingPath";

/** Guess which setting the user meant by an unknown one. */
export interface Guess {
    /** Path of the setting that was probably meant, if there is a similar one. */
    meant?: SettingPath;
    /** Completes the sentence "PATH …". */
    words: string;
}

/**
 * @param schema schema of the whole configuration
 * @param input the whole configuration
 * @param path path of the unknown setting
 * @param root prefix of all paths: "cluster"
 */
export function guessMeant(schema: JsonSchema, input: unknown, path: SettingPath, root: string): Guess {
    const at = path.slice(0, -1);
    const key = String(path.at(-1));
    const around = schemaAt(schema, at) ?? {};
    const { chosen, choice } = chosenVariant(around, valueAt(input, at));
    const here = settingNames(chosen);
    const nearest = here.length > 0 ? closest(key.toLowerCase(), here) : "";
    if (settingNames(around).includes(key)) {
        return { words: `cannot be set if ${choice}; valid settings: ${here.join(", ")}` };
    }
    if (nearest && distance(key.toLowerCase(), nearest.toLowerCase()) <= Math.max(2, nearest.length / 4)) {
        return { meant: [...at, nearest], words: `is not a known setting; did you mean ${nearest}?` };
    }
    const [elsewhere] = placesOf(schema, key).sort(
        (one, other) => inCommon(at, other) - inCommon(at, one) || one.length - other.length,
    );
    const isWider = ["pools", "workers"].includes(String(at[0])) && elsewhere?.[0] === "kubeadm";
    const scope = isWider ? " for all nodes, or see docs/nodes.md#pools for some workers" : "";
    return elsewhere
        ? { words: `is not a setting here; use ${sayPath(root, elsewhere).replaceAll('["[]"]', "[]")}${scope}` }
        : { words: `is not a known setting; valid settings: ${here.join(", ")}` };
}

/** Returns the variant of a union that a value belongs to, and the setting that selects it. */
function chosenVariant(schema: JsonSchema, value: unknown): { chosen: JsonSchema; choice?: string } {
    for (const variant of schema.oneOf ?? []) {
        for (const [name, { const: fixed, default: usual }] of Object.entries(variant.properties ?? {})) {
            if (fixed !== undefined && (valueAt(value, [name]) ?? usual) === fixed) {
                return { chosen: variant, choice: `${name} is "${fixed}"` };
            }
        }
    }
    return { chosen: schema };
}

/** Returns how many parts two paths have in common from the root. */
function inCommon(at: SettingPath, place: string[]): number {
    const different = place.findIndex((part, index) => part !== (typeof at[index] === "number" ? "[]" : at[index]));
    return different === -1 ? place.length : different;
}

/** Returns the paths of all settings with this name; "[]" is an element of a list. */
function placesOf(schema: JsonSchema, key: string, at: string[] = []): string[][] {
    return variants(schema).flatMap((variant) => [
        ...(variant.items ? placesOf(variant.items, key, [...at, "[]"]) : []),
        ...Object.entries(variant.properties ?? {}).flatMap(([name, below]) => [
            ...(name === key && !below.not ? [[...at, name]] : []),
            ...placesOf(below, key, [...at, name]),
        ]),
    ]);
}
