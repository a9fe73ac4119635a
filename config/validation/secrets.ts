import { isAtOrBelow } from "./settingPath";

/**
 * The secrets inside the setting `cluster`. The program needs them as plain values, because it plans the cluster before any
 * resource exists. So they are remembered here, for everything that prints or stores a setting.
 */

export interface Secret {
    /** As in the stack file: "cluster.proxy.http". */
    path: string;
    value: string;
}

const mask = "[secret]";

/** "USER:PASSWORD@" at the start of a URL, with or without its scheme; but not the tag and digest of an image. */
const credentials = /^(\s*\w+:\/\/|(?!\s*\w+:\/\/))[^\s:/]+:(?! |\d+\/).*@(?!sha256:)/;

/** What follows "?" in a URL, where servers expect tokens. */
const query = /^(https?:\/\/[^?]*\?).+/;

let secrets: Secret[] = [];

/** Replaces the remembered secrets. */
export function rememberSecrets(all: Secret[]): void {
    secrets = all;
}

export function rememberedSecrets(): readonly Secret[] {
    return secrets;
}

export function hasSecretAt(path: string): boolean {
    return secrets.some((secret) => isAtOrBelow(secret.path, path));
}

export function isSecretValue(value: unknown): boolean {
    return secrets.some((secret) => secret.value === String(value));
}

/** Returns a copy of a setting's value without secrets, also the shortest, and without credentials before a host. */
export function maskedValue(value: unknown): unknown {
    const replacer = (_: string, one: unknown): unknown => {
        if (typeof one !== "object" && isSecretValue(one)) {
            return mask;
        }
        // Unlike in a message, the end of the value is known. So a password may have any character.
        return typeof one === "string"
            ? masked(one.replace(credentials, `$1${mask}@`).replace(query, `$1${mask}`))
            : one;
    };
    return JSON.parse(JSON.stringify(value, replacer) ?? "null");
}

/** Returns a text without secrets, and without the credentials of URLs. */
export function masked(text: string): string {
    // A port or a word of one or two letters would match all over the text.
    const values = secrets.map(({ value }) => value).filter((value) => !/^(.{0,2}|\d{1,5}|true|false)$/.test(value));
    const forms = values.flatMap((value) => [value, JSON.stringify(value).slice(1, -1)]);
    return without(text, forms).replace(/(?<=:\/\/)[^\s"/]+@/g, `${mask}@`);
}

/** The same for a message about a setting, which may quote a part of its value. */
export function maskedAbout(path: string, text: string): string {
    const parts = secrets
        .filter((secret) => isAtOrBelow(secret.path, path) || isAtOrBelow(path, secret.path))
        .flatMap(({ value }) => [...value.split(/\s*\n\s*/), ...value.split(/[^\p{L}\p{N}]+/u)]);
    // Without its quotes, a short part would match the message's own words.
    return without(
        masked(text),
        parts.filter(Boolean).map((part) => (part.length >= 8 ? part : `"${part}"`)),
    );
}

/** Replaces in one pass, the longest first: a secret may be a part of another one, or of the mask. */
function without(text: string, values: string[]): string {
    const patterns = [mask, ...values]
        .sort((one, other) => other.length - one.length)
        .map((value) => value.replace(/[\\^$.*+?()[\]{}|]/g, "\\$&"));
    return text.replace(new RegExp(patterns.join("|"), "g"), mask);
}
