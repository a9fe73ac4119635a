import { ensure, pulumiPieces } from "./ensure";
import { type PulumiEnvironmentOptions, pulumiEnvironment } from "./locate";
import { ensureProjectState, isStateOfAnotherUser, stateFolder } from "./projectState";
import { withSudo } from "./sudo";

/** Makes this clone's own Pulumi CLI, plugins and backend, unless they exist. Returns the environment to use them in. */
export async function preparePulumi(options?: PulumiEnvironmentOptions): Promise<NodeJS.ProcessEnv> {
    if (process.env.PULUMI_BACKEND_URL === undefined && isStateOfAnotherUser()) {
        const again = withSudo(`npm run ${process.env.npm_lifecycle_event ?? "pulumi"} -- …`);
        throw new Error(
            `The lab's state in ${stateFolder()} belongs to another user, such as root after npm start with sudo.\nRun this with sudo, too: ${again}`,
        );
    }
    await ensure(...pulumiPieces);
    ensureProjectState();
    return pulumiEnvironment(options);
}
