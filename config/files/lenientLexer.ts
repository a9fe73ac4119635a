import { Lexer } from "yaml";

type Step = () => Generator<string, unknown>;

/** Members that the library keeps private. */
interface Internals {
    indentNext: number;
    parseQuotedScalar: Step;
    parseFlowCollection: Step;
}

/**
 * Returns a lexer for which lines inside quotes and brackets need no indentation, as for the parsers of Kubernetes and
 * Pulumi. YAML demands it, and the library has no option for that.
 */
export function lenientLexer(): Lexer {
    const lexer = new Lexer();
    const internals = lexer as unknown as Internals;
    for (const name of ["parseQuotedScalar", "parseFlowCollection"] as const) {
        const step = internals[name].bind(lexer);
        internals[name] = function* () {
            const { indentNext } = internals;
            internals.indentNext = 0;
            const next = yield* step();
            internals.indentNext = indentNext;
            return next;
        };
    }
    return lexer;
}
