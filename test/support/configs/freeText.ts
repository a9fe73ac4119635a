import { isTree, type Tree } from "../../../config/defaults/merge";
import { clusterConfig } from "../../../config/schema/cluster";
import { type JsonSchema, jsonSchemaOf, variants } from "../../../config/schema/jsonSchema";
import type { SettingPath } from "../../../config/validation/settingPath";
import { hostKey } from "./examples";

/** Setting that takes a string which is not one of a few words. */
export interface TextSetting {
    path: SettingPath;
    pattern: RegExp;
    /** Returns a copy of a configuration with this value, and with the schema's examples for what that requires. */
    set(config: unknown, value: unknown): unknown;
}

/** Returns these settings of the schema. Lists get one entry, and mappings with free keys one key. */
export function textSettings(schema: JsonSchema = jsonSchemaOf(clusterConfig), path: SettingPath = []): TextSetting[] {
    return variants(schema).flatMap((one): TextSetting[] => {
        if (one.not || one.enum || one.const !== undefined) {
            return [];
        }
        if (one.items) {
            return textSettings(one.items, [...path, 0]).map((below) => ({
                ...below,
                set: (list, value) => {
                    const [first, ...others] = Array.isArray(list) ? list : [];
                    return [below.set(first, value), ...others];
                },
            }));
        }
        if (one.type === "object") {
            return fieldsOf(one, String(path.at(-1))).flatMap(([key, field]) =>
                textSettings(field, [...path, key]).map((below) => ({
                    ...below,
                    set: (given, value) => {
                        const tree = { ...requiredOf(one), ...(isTree(given) ? given : {}) };
                        return { ...tree, [key]: below.set(tree[key], value) };
                    },
                })),
            );
        }
        const isText = one.type === undefined || one.type === "string";
        return isText ? [{ path, pattern: new RegExp(one.pattern ?? ""), set: (_, value) => value }] : [];
    });
}

/** Mappings with free keys in the schema, but not for kubeadm. */
const textFields: Record<string, string> = { kubeletConfiguration: "providerID", kubeProxyConfiguration: "portRange" };

function fieldsOf(
    { properties = {}, additionalProperties, propertyNames }: JsonSchema,
    name: string,
): [string, JsonSchema][] {
    const key = String(propertyNames?.examples?.[0] ?? textFields[name] ?? "other");
    return Object.entries({
        ...properties,
        ...(typeof additionalProperties === "object" && { [key]: additionalProperties }),
    });
}

function requiredOf({ properties = {}, required = [] }: JsonSchema): Tree {
    const exampleOf = (field: JsonSchema): unknown => field.const ?? field.examples?.[0] ?? "example";
    const examples = Object.fromEntries(required.map((key) => [key, exampleOf(properties[key])]));
    return { ...examples, ...(properties.hostKey && { hostKey }) };
}
