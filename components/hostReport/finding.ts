/** red: fails, or would · yellow: may be unintended */
export type Level = "red" | "yellow";

export interface Finding {
    level: Level;
    words: string;
    /** What to do; empty if `words` says it. */
    advice: string;
    /** "time": it is likely to pass by itself. "repair": the command of that name, for this host. "rebuild": a repair that may rebuild its etcd member. */
    remediedBy?: "time" | "repair" | "rebuild";
}

export type Advice = string | Pick<Finding, "advice" | "remediedBy">;

export const inAMinute: Advice = { advice: "run this again in a minute", remediedBy: "time" };

export function isTransient({ remediedBy }: Finding): boolean {
    return remediedBy === "time";
}

export const red = (words: string, advice: Advice): Finding => ({ level: "red", words, ...fieldsOf(advice) });
export const yellow = (words: string, advice: Advice): Finding => ({ level: "yellow", words, ...fieldsOf(advice) });

export function fieldsOf(what: Advice): Pick<Finding, "advice" | "remediedBy"> {
    return typeof what === "string"
        ? { advice: what }
        : { advice: what.advice, ...(what.remediedBy && { remediedBy: what.remediedBy }) };
}
