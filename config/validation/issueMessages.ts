import { closest, distance } from "fastest-levenshtein";
import type { z } from "zod";

/**
 * Describes an issue that zod found; completes the sentence "VALUE …". It covers all parts of the schema
 * without their own message, so users never see zod's default messages.
 */
export function sayIssue(issue: z.core.$ZodRawIssue): string {
    switch (issue.code) {
        case "invalid_type":
            return wrongType(issue.input, String(issue.expected));
        case "invalid_value":
            return issue.input === undefined ? "is missing" : notOneOf(issue.input, issue.values);
        case "too_small":
            if (issue.origin === "number" || issue.origin === "int") {
                return `is less than ${issue.minimum}`;
            }
            return issue.origin === "array" ? "is empty; at least one entry is needed" : "is empty";
        case "too_big":
            return `is more than ${issue.maximum}`;
        case "invalid_union":
            return noneOfTheForms(issue);
        case "invalid_key":
            return issue.issues.map(({ message }) => message).join("; ");
        default:
            return "has the wrong format";
    }
}

function wrongType(value: unknown, expected: string): string {
    if (value === undefined) {
        return "is missing";
    }
    const wanted = typeWords[expected] ?? expected;
    if (value === null) {
        return `is empty (null); set ${wanted}`;
    }
    return `is ${kindOf(value)}, but must be ${wanted}`;
}

/** Names of the types that zod expects. */
const typeWords: Record<string, string> = {
    string: "a string",
    number: "a number",
    int: "a whole number",
    boolean: "true or false",
    array: "a list",
    object: "a mapping (key: value)",
    record: "a mapping (key: value)",
};

function kindOf(value: unknown): string {
    if (Array.isArray(value)) {
        return "a list";
    }
    switch (typeof value) {
        case "string":
            return "a string";
        case "number":
            return "a number";
        case "boolean":
            return "a boolean";
        default:
            return "a mapping (key: value)";
    }
}

/** Describes an issue in a union with a discriminator (packages.source). Other unions have their own messages. */
function noneOfTheForms(issue: { input?: unknown; discriminator?: string; options?: readonly unknown[] }): string {
    const { discriminator, options = [] } = issue;
    const choice = discriminator && (issue.input as Record<string, unknown>)[discriminator];
    return choice === undefined
        ? `is missing; it must be ${either(options)}`
        : notOneOf(choice, options.filter(Boolean));
}

function notOneOf(value: unknown, values: readonly unknown[]): string {
    const texts = values.filter((one): one is string => typeof one === "string" && one !== "");
    const nearest = typeof value === "string" && texts.length > 0 ? closest(value, texts) : undefined;
    const isNear = nearest && distance(String(value).toLowerCase(), nearest.toLowerCase()) <= 3;
    return `is not ${either(values)}${isNear ? `; did you mean "${nearest}"?` : ""}`;
}

function either(values: readonly unknown[]): string {
    const quoted = values.map((value) => JSON.stringify(value));
    return quoted.length === 1 ? quoted[0] : `${quoted.slice(0, -1).join(", ")} or ${quoted.at(-1)}`;
}
