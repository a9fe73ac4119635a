import { isTree } from "../defaults/merge";
import { type JsonSchema, schemaAt, variants } from "../schema/jsonSchema";

/**
 * Returns a copy in which whole numbers and booleans in quotes have the type that their setting needs. Templates and
 * `pulumi config set --secret` write every value as a string. "022" stays a string, because it may be octal.
 */
export function withoutQuotes(value: unknown, schema: JsonSchema | undefined): unknown {
    if (!schema) {
        return value;
    }
    if (Array.isArray(value)) {
        return value.map((one) => withoutQuotes(one, schemaAt(schema, [0])));
    }
    // An instance of a class, such as an Output, is a mistake that a copy would hide.
    if (isTree(value) && Object.getPrototypeOf(value) === Object.prototype) {
        return Object.fromEntries(
            Object.entries(value).map(([key, one]) => [key, withoutQuotes(one, schemaAt(schema, [key]))]),
        );
    }
    const types = variants(schema).map(({ type }) => type);
    if (typeof value !== "string" || types.includes("string")) {
        return value;
    }
    const isNumber = types.includes("integer") && /^(0|[1-9]\d*)$/.test(value);
    const isBoolean = types.includes("boolean") && /^(true|false)$/.test(value);
    return isNumber || isBoolean ? JSON.parse(value) : value;
}
