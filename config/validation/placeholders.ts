import type { z } from "zod";
import { type CompleteClusterConfig, clusterConfig } from "../schema/cluster";
import { exampleVersion } from "../schema/kubernetesVersions";
import type { Mistake } from "./configError";
import { type SettingPath, valueAt } from "./settingPath";

type Tree = Record<PropertyKey, unknown>;

/** Maximum number of repair rounds: no setting is nested deeper than this. */
const rounds = 8;

/**
 * Replaces every value that the schema refuses with a valid placeholder. Checks that compare settings can then run on
 * the rest, and all mistakes are reported at once. Returns undefined if this fails.
 * @param touched called with the path of each replaced value; mistakes that depend on such a path must be ignored
 */
export function withStandIns(input: unknown, touched: (path: SettingPath) => void): CompleteClusterConfig | undefined {
    let repaired = input;
    const copies = new WeakSet<object>();
    for (let round = 0; round < rounds; round++) {
        const parsed = clusterConfig.safeParse(repaired);
        if (parsed.success) {
            return parsed.data;
        }
        for (const issue of parsed.error.issues) {
            for (const path of placesOf(issue)) {
                // If a placeholder does not help, the next round removes the setting around it, and so on.
                const place = replaceable(path, round);
                touched(place);
                repaired = replaced(repaired, place, standIn(place), copies);
            }
        }
    }
    return undefined;
}

/** Whether a mistake is about the placeholder of a name or an address, which the user has never written. */
export function showsStandIn({ words, example }: Mistake): boolean {
    return /\bstand-in\b/.test(`${words} ${example}`);
}

function placesOf(issue: z.core.$ZodIssue): SettingPath[] {
    return issue.code === "unrecognized_keys" ? issue.keys.map((key) => [...issue.path, key]) : [issue.path];
}

/** Returns the path itself or, up to `up` levels above it, the path of a setting that can be removed. */
function replaceable(path: SettingPath, up: number): SettingPath {
    let place = path;
    for (let level = 0; level < up && standIn(place) === undefined && place.length > 1; level++) {
        place = place.slice(0, -1);
    }
    // Removing an element of a list would move the others.
    while (typeof place.at(-1) === "number" && standIn(place) === undefined) {
        place = place.slice(0, -1);
    }
    return place;
}

/** Returns the placeholder for a required setting; undefined for an optional one. */
function standIn(path: SettingPath): unknown {
    const [list, index, field, ...deeper] = path;
    const host = (name: string) => ({ name, host: `${name}.invalid` });
    switch (list) {
        case "kubernetesVersion":
            return exampleVersion;
        case "loadBalancer":
            return path.length === 1 ? { host: "stand-in-lb.invalid" } : undefined;
        case "masters":
        case "workers": {
            if (index === undefined) {
                return list === "masters" ? [host("stand-in")] : undefined;
            }
            const { name, host: address } = host(`stand-in-${list}-${String(index)}`);
            if (field === undefined) {
                return { name, host: address };
            }
            return deeper.length > 0 ? undefined : { name, host: address }[String(field)];
        }
        default:
            return undefined;
    }
}

/**
 * Returns a copy with a different value at a path; undefined removes the setting.
 * @param copies are changed in place, so that a list is not copied again for each of its entries
 */
function replaced(input: unknown, path: SettingPath, value: unknown, copies: WeakSet<object>): unknown {
    const [key, ...rest] = path;
    if (key === undefined) {
        return value;
    }
    if (typeof input !== "object" || input === null) {
        return input;
    }
    const copy = (copies.has(input) ? input : Array.isArray(input) ? [...input] : { ...input }) as Tree;
    copies.add(copy);
    const below = rest.length === 0 ? value : replaced(valueAt(input, [key]), rest, value, copies);
    if (below === undefined) {
        delete copy[key];
    } else {
        copy[key] = below;
    }
    return copy;
}
