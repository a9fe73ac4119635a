import { type SpawnSyncReturns, spawnSync } from "node:child_process";

/** Runs the Pulumi CLI and returns its output. `folder`: folder of the Pulumi program; default: the current one. */
export function pulumiSync(
    args: string[],
    env: NodeJS.ProcessEnv,
    { folder, input = "" }: { folder?: string; input?: string } = {},
): SpawnSyncReturns<string> {
    return spawnSync("pulumi", args, { cwd: folder, env, input, encoding: "utf8", maxBuffer: 2 ** 28 });
}
