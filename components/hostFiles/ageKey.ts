import { x25519 } from "@noble/curves/ed25519.js";
import { bech32 } from "@scure/base";

/**
 * A key pair of age in its text form, from 32 random bytes.
 * Source: https://github.com/C2SP/C2SP/blob/main/age.md#the-x25519-recipient-type
 */
export function ageKey(secret: Uint8Array): { identity: string; recipient: string } {
    const text = (prefix: string, bytes: Uint8Array) => bech32.encode(prefix, bech32.toWords(bytes), false);
    return {
        identity: text("age-secret-key-", secret).toUpperCase(),
        recipient: text("age", x25519.getPublicKey(secret)),
    };
}

/** The bytes that `ageKey` has made this identity from; undefined if the text is none. */
export function secretOfIdentity(identity: string): Buffer | undefined {
    // The errors of the other functions quote the text.
    const words = bech32.decodeUnsafe(identity.trim(), false)?.words;
    const bytes = words && bech32.fromWordsUnsafe(words);
    return bytes?.length === 32 ? Buffer.from(bytes) : undefined;
}
