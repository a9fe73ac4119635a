import { isUtf8 } from "node:buffer";
import { FileError } from "./fileError";

/** Text of a user's file or URL. */
export interface FileText {
    /** Without a byte order mark. Line ends are as in the file. */
    text: string;
    /** Name for messages: the path in quotes, the URL, or "the text" for text in the configuration. */
    source: string;
    hasUtf8Bom?: boolean;
    /**
     * Message if the file has bytes that are not UTF-8; `text` has U+FFFD in their place. The caller decides whether that
     * matters: in a comment, it does not.
     */
    garbled?: string;
}

/**
 * Decodes UTF-8 and UTF-16, which Windows PowerShell's ">" writes.
 * @throws FileError
 */
export function decode(bytes: Buffer, source: string): FileText {
    const encoding = encodingOf(bytes);
    if (encoding === "UTF-32") {
        throw new FileError(`${source} is encoded in UTF-32; save it as UTF-8`);
    }
    if (encoding === "UTF-8") {
        const text = bytes.toString("utf8");
        const hasUtf8Bom = text.startsWith("\uFEFF");
        const garbled = isUtf8(bytes) ? undefined : sayGarbled(bytes, source);
        return { text: hasUtf8Bom ? text.slice(1) : text, source, hasUtf8Bom, garbled };
    }
    try {
        return { text: new TextDecoder(encoding, { fatal: true }).decode(bytes), source };
    } catch {
        throw new FileError(`${source} begins as ${encoding}, but does not continue so; save it as UTF-8`);
    }
}

/** By the byte order mark, or the zeros in an ASCII character. Source: YAML 1.2.2, section 5.2. */
function encodingOf(bytes: Buffer): "UTF-8" | "UTF-16LE" | "UTF-16BE" | "UTF-32" {
    const start = bytes.toString("hex", 0, 4);
    if (/^(0000feff|fffe0000|000000(?!00)..|(?!00)..000000)/.test(start)) {
        return "UTF-32";
    }
    if (/^(feff|00(?!00)..)/.test(start)) {
        return "UTF-16BE";
    }
    return /^(fffe|(?!00)..00)/.test(start) ? "UTF-16LE" : "UTF-8";
}

function sayGarbled(bytes: Buffer, source: string): string {
    let line = 1;
    let start = 0;
    for (let end = bytes.indexOf("\n"); end >= 0 && isUtf8(bytes.subarray(start, end)); line++) {
        start = end + 1;
        end = bytes.indexOf("\n", start);
    }
    return `${source}, line ${line}: is not UTF-8, but binary or in an encoding such as Windows-1252; save it as UTF-8`;
}

/** Whether bytes that are not UTF-8 change the meaning of a file: they are not only in comments. */
export function losesText({ garbled, text }: FileText): boolean {
    return (
        garbled !== undefined &&
        text.replace(/"[^"\n]*"|'[^'\n]*'|(?<=^|\s)#.*/g, (part) => (part[0] === "#" ? "" : part)).includes("\uFFFD")
    );
}
