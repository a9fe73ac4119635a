import { isUtf8 } from "node:buffer";
import { legacyHookDecode } from "@exodus/bytes/encoding-lite.js";
import { errorAt } from "./fileError";

/** Text of a user's file or URL. */
export interface FileText {
    /** Without a byte order mark. Line ends are as in the file. */
    text: string;
    /** Name for messages: the path in quotes, the URL, or "the text" for text in the configuration. */
    source: string;
}

/**
 * Decodes UTF-8, and UTF-16 with a byte order mark, which Windows PowerShell's ">" writes.
 * @throws FileError
 */
export function decode(bytes: Buffer, source: string): FileText {
    const text = legacyHookDecode(bytes);
    // The call gives U+FFFD for bytes that it cannot read. In valid UTF-8, the file itself has that character.
    const unread = text.search(isUtf8(bytes) ? /\0/ : /[\0\uFFFD]/);
    if (unread >= 0) {
        const cause = "is not UTF-8, but binary or in an encoding such as Windows-1252; save it as UTF-8";
        throw errorAt(source, text.slice(0, unread).split("\n").length, cause);
    }
    return { text, source };
}
