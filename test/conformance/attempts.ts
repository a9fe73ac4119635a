import { appendFileSync, existsSync, mkdirSync, readFileSync } from "node:fs";
import { dirname } from "node:path";
import type { Attempt } from "./suite";

/** The attempts so far, as lines of JSON. Those on other code stay in the file, but do not count. */
export class Attempts {
    private readonly all: Attempt[];

    /** @param code identifies the code under test */
    constructor(
        private readonly file: string,
        private readonly code: string,
    ) {
        const lines = existsSync(file) ? readFileSync(file, "utf8").split("\n").filter(Boolean) : [];
        this.all = lines.map((line) => JSON.parse(line)).filter((attempt) => attempt.code === code);
    }

    add(attempt: Attempt): void {
        mkdirSync(dirname(this.file), { recursive: true });
        appendFileSync(this.file, `${JSON.stringify({ ...attempt, code: this.code })}\n`);
        this.all.push(attempt);
    }

    /** From the first to the last. */
    of(name: string): Attempt[] {
        return this.all.filter((attempt) => attempt.name === name);
    }

    passed(name: string): boolean {
        return this.of(name).some(({ failure }) => !failure);
    }
}
