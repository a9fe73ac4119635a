/** Marks an object of the engine's protocol that is more than a plain value. Source: Pulumi, sdk/go/common/resource/sig */
const signature = "4dabf18193072939515e22adb298388d";

/** Returns a value that the engine sent, or one of an exported state, without the marks of secrets. */
export function revealed(value: unknown): unknown {
    if (Array.isArray(value)) {
        return value.map(revealed);
    }
    if (value === null || typeof value !== "object") {
        return value;
    }
    if (signature in value && "plaintext" in value) {
        return revealed(JSON.parse(String(value.plaintext)));
    }
    return isMarked(value)
        ? revealed(value.value)
        : Object.fromEntries(Object.entries(value).map(([key, one]) => [key, revealed(one)]));
}

/** Returns a text that is a secret if the value that the engine sent is one. */
export function asSecretAs(value: unknown, text: string): unknown {
    return value !== null && typeof value === "object" && isMarked(value) ? { ...value, value: text } : text;
}

/** Returns a secret as an exported state has it. Source: Pulumi's sdk/go/common/apitype/core.go, SecretV1 */
export function storedSecret(value: unknown): object {
    return { [signature]: "1b47061264138c4ac30d75fd1eb44270", plaintext: JSON.stringify(value) };
}

function isMarked(value: object): value is { value: unknown } {
    return signature in value && "value" in value;
}
