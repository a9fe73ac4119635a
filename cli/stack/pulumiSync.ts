import { execFile, type SpawnSyncReturns, spawnSync } from "node:child_process";

type Ended = Pick<SpawnSyncReturns<string>, "status" | "stdout" | "stderr">;

const output = { encoding: "utf8", maxBuffer: 2 ** 28 } as const;

/**
 * Runs the Pulumi CLI and returns its output. `folder`: folder of the Pulumi program; default: the current one.
 * @throws Error if there is no CLI, or it cannot be started
 */
export function pulumiSync(
    args: string[],
    env: NodeJS.ProcessEnv,
    { folder, input = "" }: { folder?: string; input?: string } = {},
): SpawnSyncReturns<string> {
    const result = spawnSync("pulumi", args, { cwd: folder, env, input, ...output });
    if (result.error && !result.pid) {
        throw notStarted(result.error);
    }
    return result;
}

/** Like `pulumiSync`, while this process goes on. */
export function pulumiAsync(args: string[], env: NodeJS.ProcessEnv): Promise<Ended> {
    return new Promise<Ended>((resolve, reject) => {
        const child = execFile("pulumi", args, { env, ...output }, (error, stdout, stderr) =>
            child.pid ? resolve({ status: child.exitCode, stdout, stderr }) : reject(error),
        );
        child.stdin?.end();
    }).catch((error) => Promise.reject(notStarted(error)));
}

function notStarted({ code, message }: NodeJS.ErrnoException): Error {
    return new Error(
        code === "ENOENT"
            ? "There is no Pulumi CLI on the PATH. Install it (pulumi.com/docs/install), then run this again."
            : `The Pulumi CLI could not be started (${message}). Check that 'pulumi version' works.`,
    );
}

/**
 * Returns what a command of the Pulumi CLI prints.
 * @throws Error with its message if it fails
 */
export function pulumiOutput(args: string[], env: NodeJS.ProcessEnv, input?: string): string {
    const words = [...args, "--non-interactive"];
    return outputOf(words, pulumiSync(words, env, { input }));
}

/** @throws Error with the message of the CLI if it has failed with these arguments */
export function outputOf(words: string[], { status, stdout, stderr }: Ended): string {
    if (status !== 0) {
        throw new Error(
            `pulumi ${words.join(" ")} ended with status ${status}:\n${stderr.trim()}\nFix this, then run the same command again.`,
        );
    }
    return stdout;
}
