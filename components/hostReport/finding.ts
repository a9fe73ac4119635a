/** red: fails, or would · yellow: may be unintended */
export type Level = "red" | "yellow";

export interface Finding {
    level: Level;
    words: string;
    /** What to do; empty if `words` says it. */
    advice: string;
}
