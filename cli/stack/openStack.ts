import { outputOf, pulumiAsync } from "./pulumiSync";
import type { Stack } from "./stack";

export interface StackOptions {
    /** Default: the selected one. */
    stack?: string;
    /** Folder of the Pulumi program. Paths in the configuration are relative to it. */
    cwd: string;
    /** Name of one cluster in the stack. Default: all. */
    cluster?: string;
}

/** Returns the environments of the Pulumi CLI in which a stack may be. */
export type Backends = (stack: string | undefined) => Promise<NodeJS.ProcessEnv[]>;

/**
 * Sets this process's folder and environment to those of the stack. The calls of the CLI and the loading of the code take
 * about equally long, so they overlap.
 * @throws Error with the message of the CLI if there is no such stack, or if two backends have one
 */
export async function openStack(
    { stack, cwd, cluster }: StackOptions,
    backends: Backends = async () => [process.env],
): Promise<Stack> {
    process.chdir(cwd);
    const flags = stack ? ["--stack", stack] : [];
    const readConfig = ["config", "--json", "--show-secrets", ...flags, "--non-interactive"];
    const environments = await backends(stack);
    const asked = Promise.all([
        // Secrets are decrypted only in the backend that is meant.
        environments.length === 1 ? pulumiAsync(readConfig, environments[0]) : undefined,
        ...environments.map((one) => pulumiAsync(["stack", "--show-name", "--non-interactive", ...flags], one)),
    ]);
    const { Stack } = require("./stack") as typeof import("./stack");
    const [early, ...answers] = await asked;
    const [name, other] = answers.filter(({ status }) => status === 0).map(({ stdout }) => stdout.trim());
    if (name === undefined) {
        throw new Error([...new Set(answers.map(({ stderr }) => stderr.trim()))].join("\n"));
    }
    if (other !== undefined) {
        throw new Error(
            name === other
                ? `Your backend and that of the lab both have a stack ${name}. Set PULUMI_BACKEND_URL to the backend that you mean.`
                : `The stack ${name} is selected in your backend, and ${other} in that of the lab. Name one with --stack.`,
        );
    }
    Object.assign(process.env, environments[answers.findIndex(({ status }) => status === 0)]);
    const config = early ?? (await pulumiAsync(readConfig, process.env));
    return new Stack(name, flags, () => outputOf(readConfig, config), cluster);
}
