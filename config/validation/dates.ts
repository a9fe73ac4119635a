/** What the engine makes of a date without quotes in a stack file: Go's time.Time.String(). */
const ofEngine = /\d{4}-\d\d-\d\d \d\d:\d\d:\d\d(\.\d+)? [-+]\d{4} (UTC|[-+]\d{4})/;

export const dateAdvice = "is what Pulumi makes of a date without quotes; put the date in quotes";

export function isConvertedDate(value: unknown): boolean {
    return typeof value === "string" && ofEngine.exec(value)?.[0] === value;
}

/** Warns about such dates in settings that take any text. */
export function dateWarnings(config: object): string[] {
    const dates = JSON.stringify(config).match(new RegExp(`"${ofEngine.source}"`, "g")) ?? [];
    return [...new Set(dates)].map((date) => `The value ${date} ${dateAdvice}`);
}
