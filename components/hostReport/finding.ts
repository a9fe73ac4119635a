/** red: fails, or would · yellow: may be unintended */
export type Level = "red" | "yellow";

export interface Finding {
    level: Level;
    words: string;
    /** What to do; empty if `words` says it. */
    advice: string;
}

/** The advice for what is likely to pass by itself. */
export const inAMinute = "run this again in a minute";

export function isPassing({ advice }: Finding): boolean {
    return advice === inAMinute;
}

export const red = (words: string, advice: string): Finding => ({ level: "red", words, advice });
export const yellow = (words: string, advice: string): Finding => ({ level: "yellow", words, advice });
