import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { TestStack } from "./stack";

/** At the start of a program, this makes its pauses between two logins take a tenth of a second. */
export const shortPauses = `
const timers = require("node:timers/promises");
const { setTimeout } = timers;
timers.setTimeout = (_, ...rest) => setTimeout(100, ...rest);
`;

/** For a run whose logins fail, in a project with the installed package. It would otherwise wait for up to a minute. */
export function withShortPauses<Result>({ folder }: TestStack, run: () => Result): Result {
    const file = join(folder, "index.js");
    const program = readFileSync(file, "utf8");
    writeFileSync(file, shortPauses + program);
    try {
        return run();
    } finally {
        writeFileSync(file, program);
    }
}
