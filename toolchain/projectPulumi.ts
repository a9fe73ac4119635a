import { clearInterruptedRun } from "../cli/stack/interruptedRun";
import { preparePulumi } from "./preparePulumi";
import { devStackFile, dropSaltOfAnotherPassphrase, projectFolder } from "./projectState";
import { runPulumi } from "./pulumiCommand";

/**
 * Runs the Pulumi CLI of this clone, with its backend. Returns the exit status.
 * @param provideStack makes sure that the command finds its stack
 */
export async function runProjectPulumi(
    args: string[],
    provideStack: (environment: NodeJS.ProcessEnv) => void,
): Promise<number> {
    const environment = await preparePulumi({ preview: args.includes("preview") });
    // The engine writes the salt into the lab's stack file, which is in git. The copy in the state is enough.
    const usesLabBackend = process.env.PULUMI_BACKEND_URL === undefined;
    if (usesLabBackend) {
        environment.PULUMI_FALLBACK_TO_STATE_SECRETS_MANAGER ??= "true";
    }
    try {
        provideStack(environment);
        clearInterruptedRun(args, environment, projectFolder, console.error);
        return await runPulumi(args, environment);
    } finally {
        if (usesLabBackend) {
            dropSaltOfAnotherPassphrase(devStackFile);
        }
    }
}
