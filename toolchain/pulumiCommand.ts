import { type SpawnSyncReturns, spawn } from "node:child_process";
import { endOrphans, startedFor } from "../cli/stack/orphans";
import { pulumiSync } from "../cli/stack/pulumiSync";
import { projectFolder } from "./projectState";
import { temporaryVariables, withTemporaryFolder } from "./temporaryFolder";

/** The stack of the lab. */
export const devStack = "dev";

/** Commands that need no stack, or that manage stacks. */
const withoutStack = [
    "plugin",
    "schema",
    "stack",
    "version",
    "whoami",
    "",
    "about",
    "completion",
    "env",
    "gen-completion",
    "help",
    "install",
    "login",
    "logout",
    "new",
];

/**
 * Makes sure that a stack is selected. Keeps the one that the user has selected or named, else selects `dev` and
 * creates it if it is missing.
 */
export function selectDevStack(args: string[], environment: NodeJS.ProcessEnv): void {
    const command = args.find((arg) => !arg.startsWith("-")) ?? "";
    const named = environment.PULUMI_STACK || args.some((arg) => /^(-s|--stack)(=|$)/.test(arg));
    if (named || withoutStack.includes(command)) {
        return;
    }
    if (pulumiHere(["stack", "--show-name", "--non-interactive"], environment).status === 0) {
        return;
    }
    const select = pulumiHere(["stack", "select", devStack, "--create", "--non-interactive"], environment);
    if (select.status !== 0) {
        throw new Error(
            `The stack ${devStack} cannot be selected or created in ${environment.PULUMI_BACKEND_URL}:\n` +
                `${select.stderr}\n` +
                "List the stacks with: npm run pulumi -- stack ls",
        );
    }
}

/**
 * Selects `dev` if no stack is selected, but never creates it. Returns whether it has selected `dev`. For commands that
 * only read.
 */
export function selectDevStackIfThere(environment: NodeJS.ProcessEnv): boolean {
    return (
        pulumiHere(["stack", "--show-name", "--non-interactive"], environment).status !== 0 &&
        pulumiHere(["stack", "select", devStack, "--non-interactive"], environment).status === 0
    );
}

/**
 * Runs the CLI on this terminal and returns its exit code. Signals reach the CLI through the terminal, and it ends
 * itself. Also ends the plugins that a killed CLI has left.
 */
export function runPulumi(args: string[], environment: NodeJS.ProcessEnv): Promise<number> {
    const run = (folder: string) =>
        new Promise<number>((resolve, reject) => {
            const leaveToPulumi = () => {};
            process.on("SIGINT", leaveToPulumi);
            const env = { ...environment, ...temporaryVariables(folder), [startedFor]: projectFolder };
            const child = spawn("pulumi", args, { cwd: projectFolder, env, stdio: "inherit" });
            process.on("SIGTERM", () => child.kill("SIGTERM"));
            child.on("error", reject);
            child.on("close", (status, signal) => {
                endOrphans(projectFolder);
                resolve(signal ? 130 : (status ?? 1));
            });
        });
    return withTemporaryFolder(run);
}

/** Runs the CLI in this project's folder, and returns its output. */
export function pulumiHere(args: string[], environment: NodeJS.ProcessEnv): SpawnSyncReturns<string> {
    return pulumiSync(args, environment, { folder: projectFolder });
}
