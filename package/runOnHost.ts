import { info, error as logError } from "@pulumi/pulumi/log";
import { DependencyResource } from "@pulumi/pulumi/resource";
import { revealed } from "../components/pulumi/markedSecrets";
import { beginsExplanation } from "../components/ssh/failure";
import { HostRunner } from "../components/ssh/hostRunner";
import { CommandFailed, type Connection } from "../components/ssh/sshClient";

const runner = new HostRunner();

/** Gives up hosts that do not answer yet. Commands that run go on, and the engine waits for them. */
export async function cancelWaiting(): Promise<void> {
    runner.cancelWaiting();
}

/**
 * Runs a command on a host, and returns its stdout. The engine shows each line of stderr beside the resource, and a step's
 * explanation of its failure as one error.
 * @param connection this and the rest can have the engine's marks of secrets
 * @param command default: none, and nothing connects to the host
 */
export async function runOnHost(
    urn: string,
    connection: unknown,
    command: unknown,
    stdin: unknown = "",
): Promise<string> {
    if (command === undefined) {
        return "";
    }
    const resource = new DependencyResource(urn);
    const to = revealed(connection) as Connection;
    let said = Promise.resolve();
    let hasMessages = false;
    const explanation: string[] = [];
    const listener = {
        hear(line: string) {
            if (explanation.length > 0 || beginsExplanation(line)) {
                explanation.push(line);
            } else {
                // Progress (hosts/lib/core/say.sh) is not repeated at the end of the run.
                said = info(line, resource, 0, / is running \(\d+ s\)/.test(line));
            }
            hasMessages ||= line.trim() !== "";
        },
        retries(words: string) {
            info(words, resource, 0, true);
        },
    };
    try {
        return await runner.run(to, revealed(command) as string, revealed(stdin) as string, listener);
    } catch (error) {
        await said;
        // It is not thrown, because the engine saves a thrown error in the state as plain text, and a log may show secret settings.
        if (explanation.length > 0) {
            await logError(explanation.join("\n"), resource);
        }
        if (error instanceof CommandFailed) {
            const words = hasMessages ? "; its messages are above" : ` with ${error.message}`;
            throw new Error(`${to.host}: the step has failed${words}`);
        }
        throw error;
    }
}
