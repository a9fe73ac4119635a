import { join } from "node:path";
import { clearInterruptedRun } from "../cli/stack/interruptedRun";
import { pieceFolder } from "./locate";
import { preparePulumi } from "./preparePulumi";
import { programHelp } from "./programHelp";
import { devStackFile, dropSaltOfAnotherPassphrase, projectFolder } from "./projectState";
import { runPulumi, selectDevStack } from "./pulumiCommand";
import { runMain } from "./runMain";

async function main(): Promise<number> {
    programHelp("pulumi", "Runs the Pulumi CLI with all settings that it needs.", () =>
        join(pieceFolder("pulumi"), "bin", "pulumi"),
    );
    const args = process.argv.slice(2);
    const environment = await preparePulumi({ preview: args.includes("preview") });
    // The engine writes the salt into the lab's stack file, which is in git. The copy in the state is enough.
    const usesLabBackend = process.env.PULUMI_BACKEND_URL === undefined;
    if (usesLabBackend) {
        environment.PULUMI_FALLBACK_TO_STATE_SECRETS_MANAGER ??= "true";
    }
    try {
        selectDevStack(args, environment);
        clearInterruptedRun(args, environment, projectFolder, console.error);
        return await runPulumi(args, environment);
    } finally {
        if (usesLabBackend) {
            dropSaltOfAnotherPassphrase(devStackFile);
        }
    }
}

runMain(main);
