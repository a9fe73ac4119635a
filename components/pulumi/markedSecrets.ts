/** Marks an object of the engine's protocol that is more than a plain value. Source: Pulumi, sdk/go/common/resource/sig */
const signature = "4dabf18193072939515e22adb298388d";

/** Returns a value that the engine sent, without the marks of secrets. */
export function revealed(value: unknown): unknown {
    if (Array.isArray(value)) {
        return value.map(revealed);
    }
    if (value === null || typeof value !== "object") {
        return value;
    }
    return isMarked(value)
        ? revealed(value.value)
        : Object.fromEntries(Object.entries(value).map(([key, one]) => [key, revealed(one)]));
}

/** Returns a text that is a secret if the value that the engine sent is one. */
export function asSecretAs(value: unknown, text: string): unknown {
    return value !== null && typeof value === "object" && isMarked(value) ? { ...value, value: text } : text;
}

function isMarked(value: object): value is { value: unknown } {
    return signature in value && "value" in value;
}
