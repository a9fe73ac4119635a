import { settingsOfProfile } from "./defaults/cisProfile";
import { isNamedList, isTree } from "./defaults/merge";
import { type Protections, safeDefaults } from "./safeDefaults";
import type { ClusterConfig } from "./schema/cluster";
import { ConfigError } from "./validation/configError";
import { masked, maskedValue } from "./validation/secrets";
import { isAtOrBelow, sayPath } from "./validation/settingPath";
import { check, type Origin } from "./validation/validate";

/** A value that the program uses. */
export interface EffectiveSetting {
    /** Below `cluster`. Hosts, arguments and volumes have their name in it: "masters.m1.host". */
    path: string;
    /** A secret is "[secret]". */
    value: unknown;
    /** Where the value is from: "stack file", "default", or that of a profile with its reason. */
    source: string;
}

/**
 * Returns all settings with their values and sources.
 * @param outputs the stack's outputs after the last `pulumi up`; none before the first one
 * @throws ConfigError if the configuration is invalid
 */
export function effectiveConfig(
    input: ClusterConfig,
    outputs: Protections & { endpoint?: unknown },
    masterCount?: number,
    origin?: Origin,
): EffectiveSetting[] {
    const past = { isNew: outputs.endpoint === undefined, completed: outputs.encryption };
    const complete = { ...input, ...safeDefaults(input, () => past) };
    const checked = check(complete, masterCount, origin);
    if ("mistakes" in checked) {
        throw new ConfigError(checked.mistakes);
    }
    const [given, withDefaults] = [leavesOf(input), leavesOf(complete)];
    // An empty mapping stands for all defaults below it.
    const has = (leaves: Leaf[], path: string) =>
        leaves.some(([one, value]) => one === path || (isTree(value) && isAtOrBelow(path, one)));
    const ofProfile = settingsOfProfile(checked.config).map(({ path, controls, reason }) => ({
        path: sayPath(path[0], path.slice(1)),
        source: `profile ${checked.config.profile}: ${reason} (${controls.join(", ")})`,
    }));
    const sourceOf = (path: string) => {
        if (has(given, path)) {
            return "stack file";
        }
        if (has(withDefaults, path)) {
            return "on unless it is switched off";
        }
        return ofProfile.filter((one) => isAtOrBelow(path, one.path)).at(-1)?.source ?? "default";
    };
    const used = leavesOf(checked.config).filter(([, value]) => !isTree(value));
    return used.map(([path, value]) => ({ path: masked(path), value: maskedValue(value), source: sourceOf(path) }));
}

export function settingInWords({ path, value, source }: EffectiveSetting): string {
    return `${path}: ${JSON.stringify(value)}   # ${source}`;
}

type Leaf = [path: string, value: unknown];

/** Returns all values below a tree with their paths, and its empty mappings. */
function leavesOf(value: unknown, path: string[] = []): Leaf[] {
    if (isNamedList(value) && value.length > 0) {
        return value.flatMap(({ name, ...fields }) =>
            leavesOf("value" in fields ? fields.value : fields, [...path, name]),
        );
    }
    if (isTree(value) && Object.keys(value).length > 0) {
        return Object.entries(value).flatMap(([key, below]) => leavesOf(below, [...path, key]));
    }
    return value === undefined ? [] : [[sayPath(path[0], path.slice(1)), value]];
}
