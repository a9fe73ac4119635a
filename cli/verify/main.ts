import { constants } from "node:os";
import { exitStatusOf } from "../findings";
import { publicJson } from "../publicJson";
import type { Stack } from "../stack/stack";
import { inWords } from "./inWords";
import { judge } from "./judgement";
import { overSsh } from "./scripts";
import { Verifier } from "./verify";

export async function run(stack: Stack, { json, wait }: { json?: boolean; wait: number }): Promise<number> {
    const { plan, loginOf } = stack.hosts();
    const say = (words: string): void => console.error(words);
    const ending = new AbortController();
    // The handlers stay after the first signal, because npm passes Ctrl-C on a second time.
    for (const name of ["SIGINT", "SIGTERM", "SIGHUP"] as const) {
        process.on(name, () => ending.abort(name));
    }
    const { signal } = ending;
    signal.addEventListener("abort", () => say("Removes the test pods, and ends …"));
    const verifier = new Verifier(plan, { patience: wait, run: overSsh(loginOf), say, signal });
    const verification = await verifier.verify().finally(() => {
        if (signal.aborted) {
            process.exit(128 + constants.signals[signal.reason as NodeJS.Signals]); // probes may still run
        }
    });
    const findings = judge(verification);
    const all = { stack: stack.name, ...verification, problems: Object.fromEntries(findings) };
    console.log(json ? publicJson(all) : inWords(verification.nodes, findings));
    return exitStatusOf(findings);
}
