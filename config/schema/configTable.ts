import { z } from "zod";
import { changeMarkOf, changeMarks } from "./changeMarks";
import { clusterConfig } from "./cluster";

/** Part of JSON Schema that the table needs. */
interface JsonSchema {
    type?: string;
    description?: string;
    default?: unknown;
    const?: unknown;
    enum?: unknown[];
    properties?: Record<string, JsonSchema>;
    required?: string[];
    items?: JsonSchema;
    oneOf?: JsonSchema[];
    anyOf?: JsonSchema[];
}

/** Returns the table of all settings in `kubeadm-ha:cluster` as Markdown, for docs/configuration.md. */
export function configTable(): string {
    const schema = z.toJSONSchema(clusterConfig, { io: "input" }) as JsonSchema;
    const rows = rowsOf(schema, "");
    return ["| setting | default | change | description |", "|---|---|---|---|", ...rows].join("\n");
}

function rowsOf(schema: JsonSchema, path: string): string[] {
    return Object.entries(schema.properties ?? {}).flatMap(([key, value]) => {
        const place = path ? `${path}.${key}` : key;
        const own = value.description ? [row(place, value, schema.required?.includes(key) ?? false)] : [];
        return [...own, ...rowsBelow(value, place)];
    });
}

function rowsBelow(schema: JsonSchema, place: string): string[] {
    if (isToldElsewhere(place)) {
        return [];
    }
    const variants = schema.oneOf ?? schema.anyOf;
    if (variants) {
        return variants.flatMap((variant) => rowsOf(variant, place));
    }
    return schema.items ? rowsOf(schema.items, `${place}[]`) : rowsOf(schema, place);
}

/** Checks for settings that the table already has: a worker's equal a master's, and `ssh` of a host equals `ssh`. */
function isToldElsewhere(place: string): boolean {
    return place === "workers" || place.endsWith(".ssh");
}

function row(place: string, schema: JsonSchema, required: boolean): string {
    const standard =
        schema.default === undefined || isEmpty(schema.default) ? "" : `\`${JSON.stringify(schema.default)}\``;
    const choice = schema.const === undefined ? "" : ` = \`${String(schema.const)}\``;
    return `| \`${place}\`${choice} | ${required && !choice ? "required" : standard} | ${marksOf(place)} | ${schema.description} |`;
}

/** The fields of kubeadm's ClusterConfiguration have no rows, so its own row names those that are not rolled out. */
function marksOf(place: string): string {
    if (place !== "kubeadm.clusterConfiguration") {
        return changeMarkOf(place) ?? "";
    }
    const exceptions = [...changeMarks]
        .filter(([path, mark]) => path.startsWith(`${place}.`) && mark !== "rolled out")
        .map(([path, mark]) => `\`${path.slice(place.length + 1)}\`: ${mark}`);
    return ["rolled out", ...exceptions].join("; ");
}

function isEmpty(value: unknown): boolean {
    return typeof value === "object" && value !== null && Object.keys(value).length === 0;
}
