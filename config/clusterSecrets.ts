import { parse } from "yaml";
import { isTree, type Tree } from "./defaults/merge";
import { readText } from "./files/readText";
import { clusterConfig } from "./schema/cluster";
import { jsonSchemaOf, schemaAt, variants } from "./schema/jsonSchema";
import { isPublicSetting } from "./validation/publicSettings";
import type { Secret } from "./validation/secrets";
import { type SettingPath, sayPath, valueAt } from "./validation/settingPath";

type Leaf = [path: SettingPath, value: unknown];

/**
 * Returns the values of `cluster` that the stack's file has encrypted. The engine only tells that there is one.
 * @param key full name of the setting: "kubeadm-ha:cluster"
 * @returns undefined if the file does not tell: it is in another place, or imports an environment of Pulumi ESC
 */
export function secretsInStackFile(stack: string, key: string, cluster: unknown): Secret[] | undefined {
    const file = stackFileOf(stack);
    const written = valueAt(file, ["config", key]) ?? valueAt(file, ["config", "cluster"]);
    if (file?.environment !== undefined || !isTree(written) || "secure" in written) {
        return undefined;
    }
    return leavesOf(written)
        .filter(([path]) => path.at(-1) === "secure")
        .map(([path]) => secretOf([path.slice(0, -1), valueAt(cluster, path.slice(0, -1))]));
}

/** Returns all free text of `cluster`, for a stack of which it is not known which values are the secrets. */
export function possibleSecrets(cluster: unknown): Secret[] {
    const schema = jsonSchemaOf(clusterConfig);
    const isFree = ([path, value]: Leaf): boolean =>
        typeof value === "string" &&
        path.at(-1) !== "name" &&
        !variants(schemaAt(schema, path) ?? {}).some((one) => one.enum || one.const);
    return leavesOf(cluster)
        .filter(isFree)
        .map(secretOf)
        .filter(({ path }) => !isPublicSetting(path));
}

function stackFileOf(stack: string): Tree | undefined {
    try {
        return parse(readText(`Pulumi.${stack}.yaml`).text, { merge: true, maxAliasCount: -1, logLevel: "error" });
    } catch {
        return undefined;
    }
}

function secretOf([path, value]: Leaf): Secret {
    return { path: sayPath("cluster", path), value: String(value) };
}

function leavesOf(value: unknown, path: SettingPath = []): Leaf[] {
    if (Array.isArray(value)) {
        return value.flatMap((one, index) => leavesOf(one, [...path, index]));
    }
    return isTree(value)
        ? Object.entries(value).flatMap(([key, one]) => leavesOf(one, [...path, key]))
        : [[path, value]];
}
