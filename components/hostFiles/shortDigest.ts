import { createHash } from "node:crypto";

/** Digest that represents a text in a command or a file name: hexadecimal digits. */
export function shortDigest(text: string, digits = 12): string {
    return createHash("sha256").update(text).digest("hex").slice(0, digits);
}
