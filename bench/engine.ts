import { spawn } from "node:child_process";
import type { TestStack } from "../test/support/engine/stack";
import { ProcessSampler } from "./processSampler";

/** Removes the variables with which `npm run pulumi` is faster than a user's `pulumi`. */
export const plainPulumi: NodeJS.ProcessEnv = {
    NODE_COMPILE_CACHE: undefined,
    PULUMI_NODEJS_TRANSPILE_ONLY: undefined,
    PULUMI_PARALLEL: undefined,
    TS_NODE_CACHE_DIRECTORY: undefined,
};

/** Cost of one run of the engine. */
export interface Cost {
    milliseconds: number;
    /** Bytes that the engine has written, nearly all of them to the state. */
    written: number;
    /** CPU seconds by program: "pulumi", "node", "pulumi-resource-command" … */
    cpu: Map<string, number>;
}

/** Runs `pulumi ARGS` on the stack, which must succeed, and measures its processes. */
export async function measured(stack: TestStack, args: string[], environment: NodeJS.ProcessEnv = {}): Promise<Cost> {
    const started = performance.now();
    const engine = spawn("pulumi", [...args, "--stack", stack.name, "--non-interactive", "--color", "never"], {
        cwd: stack.programFolder,
        env: { ...stack.environment(args[0] === "preview"), ...environment },
        stdio: ["ignore", "pipe", "pipe"],
        detached: true, // its own session, which identifies its processes
    });
    let said = "";
    for (const stream of [engine.stdout, engine.stderr]) {
        stream.setEncoding("utf8").on("data", (words) => {
            said = (said + words).slice(-10_000);
        });
    }
    const session = new ProcessSampler(({ session }) => session === engine.pid);
    const status = await new Promise<number | null>((resolve, reject) => {
        engine.on("error", reject);
        engine.on("close", resolve);
    }).finally(() => session.stop());
    const milliseconds = performance.now() - started;
    if (status !== 0) {
        throw new Error(`pulumi ${args.join(" ")} ended with status ${status}:\n${said}`);
    }
    return {
        milliseconds,
        written: session.written("pulumi"),
        cpu: session.cpu(),
    };
}

/** CPU milliseconds of all its processes. Other work on the machine hardly changes them. */
export function cpuOf({ cpu }: Pick<Cost, "cpu">): number {
    return [...cpu.values()].reduce((sum, seconds) => sum + seconds, 0) * 1000;
}
