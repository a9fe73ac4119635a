import { existsSync, readFileSync } from "node:fs";
import { delimiter, dirname, join } from "node:path";
import { pulumiHome } from "./cache";
import { pieceNamed, piecePlaces } from "./piecePlaces";
import { pieces } from "./pieces";
import { stateFolder } from "./projectState";

/** Returns the folder of a finished piece. Does not make a missing piece, but throws an error that says what to run. */
export function pieceFolder(name: string): string {
    const { finished } = piecePlaces(pieceNamed(name, pieces), pieces);
    if (!existsSync(finished)) {
        throw new Error(
            `The piece "${name}" has not been made on this machine yet (looked for ${finished}). ` +
                `Run: npm run toolchain -- ${name}`,
        );
    }
    return finished;
}

/** Returns the path of the bundle's kubectl. */
export function kubectlPath(): string {
    return join(pieceFolder("bundle"), "bin", "kubectl");
}

/** Returns the path of the bundle's kubeadm. */
export function kubeadmPath(): string {
    return join(pieceFolder("bundle"), "bin", "kubeadm");
}

/** Returns the folder of the Pulumi CLI. */
export function engineFolder(): string {
    return join(pieceFolder("pulumi"), "bin");
}

/** Whether a piece is an official release, and not built here. */
function isPublished(name: string): boolean {
    const { history } = piecePlaces(pieceNamed(name, pieces), pieces);
    return existsSync(history) && !JSON.parse(readFileSync(history, "utf8")).source.startsWith("build");
}

/** Tells the program if the Kubernetes plugin is built here, from a source that drops an empty list from a chart's values by default. */
export function pluginVariables(): NodeJS.ProcessEnv {
    return isPublished("pulumi-resource-kubernetes") ? {} : { KUBEADM_HA_ALLOW_NULL_VALUES: "true" };
}

export interface PulumiEnvironmentOptions {
    /** URL of the backend. Default: $PULUMI_BACKEND_URL, else a folder in the project's .state. */
    backend?: string;
    /** Default: the exported PULUMI_CONFIG_PASSPHRASE or …_FILE, else a file in the project's .state. */
    passphraseFile?: string;
    /** For `pulumi preview`: gives up on an unreachable API server after seconds, not after a minute. */
    preview?: boolean;
}

/**
 * Returns this process's environment with everything that the engine needs to run without prompts and without internet.
 * Exported settings take precedence over the project's, and options take precedence over both.
 */
export function pulumiEnvironment(options: PulumiEnvironmentOptions = {}): NodeJS.ProcessEnv {
    const own = process.env;
    const environment: NodeJS.ProcessEnv = {
        ...own,
        PATH: [engineFolder(), dirname(process.execPath), own.PATH].filter(Boolean).join(delimiter),
        PULUMI_HOME: pulumiHome(),
        PULUMI_BACKEND_URL: options.backend ?? own.PULUMI_BACKEND_URL ?? `file://${join(stateFolder(), "pulumi")}`,
        PULUMI_SKIP_UPDATE_CHECK: "true",
        PULUMI_DISABLE_AUTOMATIC_PLUGIN_ACQUISITION: "true",
        ...pluginVariables(),
        // Steps use the hosts' CPUs. Pulumi's default of four for each core is for work on this machine.
        PULUMI_PARALLEL: own.PULUMI_PARALLEL ?? "100",
        NODE_COMPILE_CACHE: own.NODE_COMPILE_CACHE ?? join(stateFolder(), "compiled"),
        // For programs that use ts-node, such as the examples. Checking their types would cost seconds in every command.
        PULUMI_NODEJS_TRANSPILE_ONLY: "true",
        // Keeps compiled files for the next command. By default they are in $TMPDIR, which is removed after each
        // command.
        TS_NODE_CACHE_DIRECTORY: own.TS_NODE_CACHE_DIRECTORY ?? join(stateFolder(), "compiled"),
    };
    if (options.preview) {
        environment.PULUMI_K8S_CLIENT_TIMEOUT ??= "2";
    }
    const exportedPassphrase = own.PULUMI_CONFIG_PASSPHRASE ?? own.PULUMI_CONFIG_PASSPHRASE_FILE;
    if (options.passphraseFile) {
        delete environment.PULUMI_CONFIG_PASSPHRASE;
        environment.PULUMI_CONFIG_PASSPHRASE_FILE = options.passphraseFile;
    } else if (exportedPassphrase === undefined) {
        environment.PULUMI_CONFIG_PASSPHRASE_FILE = join(stateFolder(), "passphrase");
    }
    return environment;
}
