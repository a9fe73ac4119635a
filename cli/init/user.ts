import { stdin, stdout } from "node:process";
import { createInterface } from "node:readline/promises";
import { confirm } from "../confirm";

/** The person who runs the command. */
export interface User {
    say(words: string): void;
    /** Asks about what was said last. */
    approves(): Promise<boolean>;
    /** Undefined if nobody answers. */
    secret(question: string): Promise<string | undefined>;
}

/** @param yes approves without a question */
export function userAtTerminal(yes = false): User {
    return { say: (words) => console.log(`${words}\n`), approves: async () => yes || confirm(), secret };
}

async function secret(question: string): Promise<string | undefined> {
    if (!stdin.isTTY) {
        return undefined;
    }
    // Without an output, it does not echo.
    const lines = createInterface({ input: stdin, terminal: true });
    stdout.write(question);
    const answer = await new Promise<string>((resolve) => lines.on("line", resolve).on("close", () => resolve("")));
    lines.close();
    stdout.write("\n");
    return answer || undefined;
}
