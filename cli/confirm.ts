import { stdin, stdout } from "node:process";
import { createInterface } from "node:readline/promises";

export class NoTerminal extends Error {}

/** Asks the user to confirm what was announced. @throws NoTerminal */
export async function confirm(): Promise<boolean> {
    if (!stdin.isTTY) {
        throw new NoTerminal(
            "There is no terminal to ask for confirmation. Nothing was changed. Use --yes to continue without it.",
        );
    }
    const questions = createInterface({ input: stdin, output: stdout });
    try {
        const answer = await new Promise<string>((resolve) => {
            questions.on("close", () => resolve("no")); // Ctrl-C, Ctrl-D
            questions.question("Continue? [y/N] ").then(resolve, () => resolve("no"));
        });
        return /^y(es)?$/i.test(answer.trim());
    } finally {
        questions.close();
    }
}
