import { changeMarkOf, changeMarks } from "./changeMarks";
import { clusterConfig } from "./cluster";
import { type JsonSchema, jsonSchemaOf } from "./jsonSchema";

interface Row {
    place: string;
    /** The value that selects this variant of a setting, in Markdown. */
    choice: string;
    /** With the default, and what a change does. */
    description: string;
}

/** Masters and workers share one schema, but only a worker may have these settings. */
const onlyOfWorkers = /^(masters|workers)\[\]\.(pool|paused)$/;

/** Returns the table of all settings in `kubeadm-ha:cluster` as Markdown, for docs/configuration.md. */
export function configTable(): string {
    const rows = rowsOf(jsonSchemaOf(clusterConfig), "").filter(({ place }) => isListed(place));
    const lines = withoutRepeats(rows).map((row) => `| \`${row.place}\`${row.choice} | ${row.description} |`);
    return ["| setting | description |", "|---|---|", ...lines].join("\n");
}

/** A worker's other settings are listed for masters. */
function isListed(place: string): boolean {
    return onlyOfWorkers.test(place) === place.startsWith("workers[]");
}

/** Leaves out each row that equals one of an earlier group. The row of its own group refers to that one. */
function withoutRepeats(rows: Row[]): Row[] {
    const originalOf = (row: Row): Row =>
        rows.find((one) => one.description === row.description && keyOf(one.place) === keyOf(row.place)) as Row;
    const repeats = rows.filter((row) => originalOf(row) !== row);
    return rows
        .filter((row) => !repeats.includes(row))
        .map((row) => {
            const keys = new Map<string, string[]>();
            for (const repeat of repeats.filter(({ place }) => groupOf(place) === row.place)) {
                const group = groupOf(originalOf(repeat).place);
                keys.set(group, [...(keys.get(group) ?? []), `\`${keyOf(repeat.place)}\``]);
            }
            const references = [...keys].map(([group, names]) => `Also, as in \`${group}\`: ${names.join(", ")}.`);
            return { ...row, description: [row.description, ...references].join(" ") };
        });
}

function keyOf(place: string): string {
    return place.slice(place.lastIndexOf(".") + 1);
}

function groupOf(place: string): string {
    return place.split(".").slice(0, -1).join(".").replace(/\[\]$/, "");
}

function rowsOf(schema: JsonSchema, path: string): Row[] {
    return Object.entries(schema.properties ?? {}).flatMap(([key, value]) => {
        const place = path ? `${path}.${key}` : key;
        const own = value.description ? [row(place, value, schema.required?.includes(key) ?? false)] : [];
        return [...own, ...rowsBelow(value, place)];
    });
}

function rowsBelow(schema: JsonSchema, place: string): Row[] {
    // The `ssh` of a host has the settings of the cluster's `ssh`.
    if (place.endsWith(".ssh")) {
        return [];
    }
    const variants = schema.oneOf ?? schema.anyOf;
    if (variants) {
        return variants.flatMap((variant) => rowsOf(variant, place));
    }
    return schema.items ? rowsOf(schema.items, `${place}[]`) : rowsOf(schema, place);
}

function row(place: string, schema: JsonSchema, required: boolean): Row {
    const hasDefault = schema.default !== undefined && !isEmpty(schema.default);
    const choice = schema.const === undefined ? "" : ` = \`${String(schema.const)}\``;
    const marks = marksOf(place);
    const sentences = [
        required && !choice && "Required.",
        schema.description,
        hasDefault && `Default: \`${JSON.stringify(schema.default)}\`.`,
        marks && `**(${marks})**`,
    ];
    return { place, choice, description: sentences.filter(Boolean).join(" ") };
}

/** Empty for a setting that is rolled out. The fields of kubeadm's ClusterConfiguration have no rows, so its own row names the others. */
function marksOf(place: string): string {
    if (place !== "kubeadm.clusterConfiguration") {
        const mark = changeMarkOf(place);
        return mark === "rolled out" ? "" : mark;
    }
    return [...changeMarks]
        .filter(([path]) => path.startsWith(`${place}.`))
        .map(([path, mark]) => `\`${path.slice(place.length + 1)}\`: ${mark}`)
        .join("; ");
}

function isEmpty(value: unknown): boolean {
    return typeof value === "object" && value !== null && Object.keys(value).length === 0;
}
