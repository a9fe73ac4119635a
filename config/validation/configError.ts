import { RunError } from "@pulumi/pulumi";
import { maskedAbout } from "./secrets";

/** Mistake in a configuration. */
export interface Mistake {
    /** Path of the setting, as in the stack file: "cluster.masters[2].name". */
    path: string;
    /** Message with the value, what is wrong with it and how to fix it; completes the sentence "PATH …". */
    words: string;
    /** Valid value, in the form of a stack file. */
    example?: string;
    /** Paths of other settings that the mistake depends on. */
    comparedWith?: string[];
}

/** Reports all mistakes of a configuration before a host is changed. Pulumi shows a RunError without a stack trace. */
export class ConfigError extends RunError {
    /** Without secrets. */
    readonly mistakes: Mistake[];

    /** @param cluster name of the cluster, if the program may have several */
    constructor(found: Mistake[], cluster?: string) {
        const mistakes = found.map((one) => ({ ...one, words: maskedAbout(one.path, one.words) }));
        const where = cluster === undefined ? "; nothing" : ` of cluster "${cluster}"; nothing in it`;
        const heading = `${sayHowMany(mistakes.length)} in the configuration${where} was changed:`;
        super([heading, ...abridged(mistakes).map(sayMistake)].join("\n"));
        this.name = "ConfigError";
        this.mistakes = mistakes;
    }
}

/** Number of equal mistakes that a message lists. */
const listed = 5;

/** Returns the first few mistakes of each kind, and after them the number of the others. */
export function abridged(mistakes: Mistake[]): Mistake[] {
    const kinds = new Map<string, Mistake[]>();
    const placed = mistakes.map((mistake) => {
        const kind = kindOf(mistake);
        const equal = kinds.get(kind) ?? [];
        kinds.set(kind, equal);
        return { mistake, equal, position: equal.push(mistake) };
    });
    return placed.flatMap(({ mistake, equal, position }) => {
        if (position <= listed || equal.length === listed + 1) {
            return [mistake];
        }
        const others = equal.length - position;
        const words = `has the same mistake, and so ${others === 1 ? "has 1" : `have ${others}`} more, up to ${equal.at(-1)?.path}`;
        return position === listed + 1 ? [{ path: mistake.path, words }] : [];
    });
}

/** Equal mistakes are in the same setting of different entries, and their messages begin alike, except for values. */
function kindOf({ path, words }: Mistake): string {
    const withoutValues = words.replace(/"(\\.|[^"\\])*"|\S*\d\S*/g, "").trim();
    return [path.replace(/\d+/g, ""), ...withoutValues.split(/\s+/, 4)].join(" ");
}

function sayHowMany(count: number): string {
    return count === 1 ? "1 mistake" : `${count} mistakes`;
}

function sayMistake({ path, words, example }: Mistake): string {
    return `  - ${path}: ${words}${example === undefined ? "" : `; example: ${example}`}`;
}
