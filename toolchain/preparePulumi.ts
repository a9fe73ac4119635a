import { ensure, pulumiPieces } from "./ensure";
import { isPublished, type PulumiEnvironmentOptions, pulumiEnvironment } from "./locate";
import { ensureProjectState, isStateOfAnotherUser, projectFolder, stateFolder } from "./projectState";
import { type EngineCall, usesClouds } from "./pulumi/cloudUse";
import { withSudo } from "./sudo";

/** Makes this clone's own Pulumi CLI, plugins and backend, unless they exist. Returns the environment to use them in. */
export async function preparePulumi(
    options?: PulumiEnvironmentOptions,
    call: EngineCall = { args: [], folder: projectFolder },
): Promise<NodeJS.ProcessEnv> {
    if (process.env.PULUMI_BACKEND_URL === undefined && isStateOfAnotherUser()) {
        const again = withSudo(`npm run ${process.env.npm_lifecycle_event ?? "pulumi"} -- …`);
        throw new Error(
            `The lab's state in ${stateFolder()} belongs to another user, such as root after npm start with sudo.\nRun this with sudo, too: ${again}`,
        );
    }
    await ensure(...pulumiPieces);
    await ensureEngineFor(call);
    ensureProjectState();
    return pulumiEnvironment(options);
}

/** Builds the full engine, if the call may need more than the piece `pulumi` has. */
export async function ensureEngineFor(call: EngineCall): Promise<void> {
    if (!isPublished("pulumi") && usesClouds(call, process.env.PULUMI_BACKEND_URL)) {
        await ensure("full-engine");
    }
}
