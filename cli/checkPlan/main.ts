import { readFileSync } from "node:fs";
import { buffer } from "node:stream/consumers";
import { decode } from "../../config/files/decode";
import type { CheckOptions } from "./checkPlan";
import { judgePlan } from "./judgement";

export async function run(file: string | undefined, options: CheckOptions & { json?: boolean }): Promise<number> {
    if (file === undefined && process.stdin.isTTY) {
        throw new Error("No plan was given. Name a file with the output of 'pulumi preview --json', or pipe that in.");
    }
    const bytes = file === undefined ? await buffer(process.stdin) : readFileSync(file);
    const { text: plan } = decode(bytes, file === undefined ? "The plan" : JSON.stringify(file));
    const { passes, words, findings } = judgePlan(plan, options);
    const refusals = findings.map(({ words: reason, canBeAllowed }) => ({ reason, canBeAllowed }));
    console.log(options.json ? JSON.stringify({ passes, refusals, markdown: words }, null, 2) : words);
    return passes ? 0 : 1;
}
