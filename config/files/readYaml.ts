import { Composer, type CST, type Document, isMap, isScalar, isSeq, Lexer, LineCounter, Parser } from "yaml";
import type { FileText } from "./decode";
import { errorAt, FileError, orFileError } from "./fileError";
import { lenientLexer } from "./lenientLexer";
import { maxDepth, maxLinesAndCommas } from "./limits";
import { type Dialect, tooDeep, YamlValues } from "./yamlValues";

/** Document of a YAML file. */
export interface YamlDocument {
    value: unknown;
    /** Returns the line of the value at a path, or of the nearest value above it that the document spells out. */
    lineOf(path?: (string | number)[]): number;
}

/**
 * Returns the documents of a user's YAML or JSON text, without empty ones.
 * @throws FileError with the line
 */
export function readYaml({ text: given, source }: FileText, dialect: Dialect): YamlDocument[] {
    // Files that were joined with cat have a BOM each.
    const text = given.replace(/\r\n?/g, "\n").replace(/^\uFEFF/gm, "");
    // biome-ignore lint/suspicious/noControlCharactersInRegex: YAML forbids them
    const control = text.search(/[\x00-\x08\x0b\x0c\x0e-\x1f]/);
    if (control >= 0) {
        const line = text.slice(0, control).split("\n").length;
        throw errorAt(source, line, "has a control character; is the file binary, compressed or of mixed encodings?");
    }
    if (text.split(/[\n,]/, maxLinesAndCommas + 2).length > maxLinesAndCommas + 1) {
        const limit = maxLinesAndCommas.toLocaleString("en");
        throw new FileError(`${source} has more than the limit of ${limit} lines and commas; is it the right file?`);
    }
    const strict = orFileError(() => documentsOf({ text, source }, dialect, new Lexer()));
    if (!(strict instanceof FileError)) {
        return strict;
    }
    // The strict lexer finds the line of a quote that is not closed. The lenient one only notices it further down.
    const lenient = orFileError(() => documentsOf({ text, source }, dialect, lenientLexer()));
    if (lenient instanceof FileError) {
        throw strict;
    }
    return lenient;
}

function documentsOf({ text, source }: FileText, dialect: Dialect, lexer: Lexer): YamlDocument[] {
    const lines = new LineCounter();
    lines.addNewLine(0);
    const lineAt = (offset: number): number => lines.linePos(offset).line;
    const fail = (offset: number, cause: string): FileError => errorAt(source, lineAt(offset), cause);
    const values = new YamlValues(dialect, fail);
    // The library's own search for duplicate keys takes quadratic time.
    const composer = new Composer({ uniqueKeys: false, resolveKnownTags: false });
    const documents: YamlDocument[] = [];
    for (const document of composer.compose(tokensOf(lexer.lex(text), lines, fail), true, text.length)) {
        refuseSyntaxErrors(document, text, fail);
        const value = values.ofDocument(document.contents);
        if (value !== null) {
            documents.push({ value, lineOf: (path = []) => lineAt(offsetOf(document, path)) });
        }
    }
    return documents;
}

/** Causes that are hard to see in a line, and that the library's messages do not name. */
const slips: [RegExp, string][] = [
    [/^ *\t/, "it is indented with a tab; use spaces"],
    [/^[ -]*\u00a0|:\u00a0/, "it has a no-break space (U+00A0), as text from a web page may; use a normal space"],
    [/^```/, "it has the ``` of Markdown; remove that line"],
];

type Fail = (offset: number, cause: string) => FileError;

/** Stops at once where the text nests too deeply. The parser's stack also has the document and a scalar. */
function* tokensOf(lexemes: Iterable<string>, lines: LineCounter, fail: Fail): Generator<CST.Token> {
    const parser = new Parser(lines.addNewLine);
    for (const lexeme of lexemes) {
        yield* parser.next(lexeme);
        if (parser.stack.length > maxDepth + 2) {
            throw fail(parser.offset, tooDeep);
        }
    }
    yield* parser.end();
}

function refuseSyntaxErrors({ errors }: Document.Parsed, text: string, fail: Fail): void {
    // Kubernetes and Pulumi accept a comment directly after a quote or a bracket.
    const error = errors.find(({ message }) => !message.startsWith("Comments must be separated"));
    if (error) {
        // The library appends the text that it did not expect, which may be a secret.
        const cause = error.message.replace(/(?<=\w): .*/s, "");
        const offset = Math.min(error.pos[0], text.trimEnd().length);
        const [line] = text.slice(text.slice(0, offset).lastIndexOf("\n") + 1).split("\n", 1);
        throw fail(offset, `is not YAML: ${slips.find(([sign]) => sign.test(line))?.[1] ?? cause}`);
    }
}

function offsetOf({ contents }: Document.Parsed, path: (string | number)[]): number {
    let node = contents;
    let offset = node?.range[0] ?? 0;
    for (const part of path) {
        const pair = isMap(node) ? node.items.find(({ key }) => isScalar(key) && key.source === part) : undefined;
        const item = isSeq(node) && typeof part === "number" ? node.items[part] : undefined;
        offset = (pair?.key ?? item)?.range[0] ?? offset;
        node = pair?.value ?? item ?? null;
    }
    return offset;
}
