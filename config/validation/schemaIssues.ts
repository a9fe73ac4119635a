import { Output } from "@pulumi/pulumi";
import type { z } from "zod";
import { type JsonSchema, schemaAt, variants } from "../schema/jsonSchema";
import type { Mistake } from "./configError";
import { dateAdvice, isConvertedDate } from "./dates";
import { aboutOutput } from "./outputs";
import { type SettingPath, sayPath, valueAt } from "./settingPath";
import { inYaml, shown } from "./shownValue";
import { guessMeant } from "./unknownSetting";

type Issue = z.core.$ZodIssue;

/** Mistake that the schema found. */
export interface SchemaMistake extends Mistake {
    /** Path of the setting that was probably meant, if the setting is unknown. */
    meant?: string;
}

/**
 * Converts issues of the schema to mistakes.
 * @param issues issues with messages from issueMessages.ts or from the schema
 * @param root prefix of all paths: "cluster"
 * @param schema JSON Schema with the examples
 */
export function schemaMistakes(issues: Issue[], root: string, input: unknown, schema: JsonSchema): SchemaMistake[] {
    const outputs = new Set<string>();
    const others: SchemaMistake[] = [];
    for (const issue of issues) {
        const output = outputOn(issue.path, input);
        if (output) {
            outputs.add(sayPath(root, output));
        } else {
            others.push(...mistakesOf(issue, root, input, schema));
        }
    }
    return [...[...outputs].map((path) => ({ path, words: aboutOutput })), ...others];
}

function mistakesOf(issue: Issue, root: string, input: unknown, schema: JsonSchema): SchemaMistake[] {
    if (issue.code !== "unrecognized_keys") {
        return [{ path: sayPath(root, issue.path), ...told(issue, valueAt(input, issue.path), schema) }];
    }
    return issue.keys.map((key) => {
        const place = [...issue.path, key];
        const { words, meant } = guessMeant(schema, input, place, root);
        return { path: sayPath(root, place), words, meant: meant && sayPath(root, meant) };
    });
}

function told(issue: Issue, value: unknown, schema: JsonSchema): Pick<Mistake, "words" | "example"> {
    const setting = schemaAt(schema, issue.path);
    const example = exampleOf(setting);
    if (value === undefined) {
        return { words: issue.message, example };
    }
    if (value === null) {
        const ending = isRequired(schema, issue.path) ? "" : ", or remove the setting";
        return { words: `${issue.message}${ending}`, example };
    }
    if (issue.code === "invalid_key") {
        const { propertyNames } = schemaAt(schema, issue.path.slice(0, -1)) ?? {};
        return { words: `the key ${issue.message}`, example: exampleOf(propertyNames) };
    }
    if (issue.code === "invalid_type" && issue.expected === "never") {
        // Another setting controls this field. The value is not shown, because it may be a secret.
        return { words: issue.message };
    }
    if (issue.code === "invalid_type" && issue.expected === "string" && isRightInQuotes(value, setting)) {
        // What the user wrote is lost: 007 has become 7, and 1.10 has become 1.1.
        return { words: `${issue.message}; put it in quotes, or use 'pulumi config set --type string'` };
    }
    if (isConvertedDate(value)) {
        return { words: `${shown(value)} ${dateAdvice}` };
    }
    // For an enum, the message already lists all values.
    return { words: `${shown(value)} ${issue.message}`, example: issue.code === "invalid_value" ? undefined : example };
}

/** Returns the path of an Output at or above a path; the schema cannot check its value. */
function outputOn(path: SettingPath, input: unknown): SettingPath | undefined {
    const ways = [...path, undefined].map((_, length) => path.slice(0, length));
    return ways.find((way) => Output.isInstance(valueAt(input, way)));
}

function isRequired(schema: JsonSchema, path: SettingPath): boolean {
    const required = schemaAt(schema, path.slice(0, -1))?.required ?? [];
    return path.length === 0 || required.includes(String(path.at(-1)));
}

function isRightInQuotes(value: unknown, setting: JsonSchema | undefined): boolean {
    const isPlain = typeof value === "number" || typeof value === "boolean";
    return isPlain && variants(setting ?? {}).every(({ pattern = "" }) => new RegExp(pattern).test(String(value)));
}

/** Returns the schema's first example of a setting. */
function exampleOf(schema: JsonSchema | undefined): string | undefined {
    const [example] = schema?.examples ?? [];
    return example === undefined ? undefined : inYaml(example);
}
