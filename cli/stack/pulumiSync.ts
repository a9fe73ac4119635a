import { type SpawnSyncReturns, spawnSync } from "node:child_process";

/**
 * Runs the Pulumi CLI and returns its output. `folder`: folder of the Pulumi program; default: the current one.
 * @throws Error if there is no CLI, or it cannot be started
 */
export function pulumiSync(
    args: string[],
    env: NodeJS.ProcessEnv,
    { folder, input = "" }: { folder?: string; input?: string } = {},
): SpawnSyncReturns<string> {
    const result = spawnSync("pulumi", args, { cwd: folder, env, input, encoding: "utf8", maxBuffer: 2 ** 28 });
    if ((result.error as NodeJS.ErrnoException | undefined)?.code === "ENOENT") {
        throw new Error(
            "There is no Pulumi CLI on the PATH. Install it (pulumi.com/docs/install), then run this again.",
        );
    }
    if (result.error && !result.pid) {
        throw new Error(
            `The Pulumi CLI could not be started (${result.error.message}). Check that 'pulumi version' works.`,
        );
    }
    return result;
}

/**
 * Returns what a command of the Pulumi CLI prints.
 * @throws Error with its message if it fails
 */
export function pulumiOutput(args: string[], env: NodeJS.ProcessEnv, input?: string): string {
    const words = [...args, "--non-interactive"];
    const { status, stdout, stderr } = pulumiSync(words, env, { input });
    if (status !== 0) {
        throw new Error(
            `pulumi ${words.join(" ")} ended with status ${status}:\n${stderr.trim()}\nFix this, then run the same command again.`,
        );
    }
    return stdout;
}
