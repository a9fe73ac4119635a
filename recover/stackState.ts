import { possibleSecrets } from "../config/clusterSecrets";
import { rememberSecrets } from "../config/validation/secrets";
import { clearInterruptedRun } from "../toolchain/interruptedRun";
import { pulumiSync } from "../toolchain/pulumiCommand";
import { useStack } from "../toolchain/useStack";
import { type ClusterInState, clustersInState } from "./clusterInState";
import { addConfiguredLogins } from "./configuredLogins";

/** Options of all commands that change a cluster together with its state. */
export interface CommandOptions {
    stack?: string;
    /** Folder of the Pulumi program. */
    folder: string;
    /** Asks the user to confirm the announced steps. */
    agreed: () => Promise<boolean>;
    say: (words: string) => void;
}

/** A stack's state, read and written with the Pulumi CLI. */
export class StackState {
    /** @param options with which the CLI finds the stack */
    private constructor(private readonly options: string[]) {}

    /** @throws Error with the message of the CLI if there is no such stack */
    static async open({ stack, folder }: Pick<CommandOptions, "stack" | "folder">): Promise<StackState> {
        return new StackState((await useStack(stack, folder)).options);
    }

    /** The same, for commands that change hosts. First removes what a killed engine has left. */
    static async openToChange({ say, ...place }: Omit<CommandOptions, "agreed">): Promise<StackState> {
        const state = await StackState.open(place);
        clearInterruptedRun(["up", ...state.options], process.env, process.cwd(), say);
        return state;
    }

    export(...options: string[]): string {
        return this.pulumi(["stack", "export", ...options]);
    }

    /** The clusters in the state. A configuration with mistakes does not stand in the way of a recovery. */
    async clusters(say: (words: string) => void, exported = this.export("--show-secrets")): Promise<ClusterInState[]> {
        const clusters = clustersInState(exported);
        try {
            const config: Record<string, { value: string; objectValue?: unknown; secret?: boolean }> = JSON.parse(
                this.pulumi(["config", "--json", "--show-secrets"]),
            );
            const { secret, objectValue } = config["kubeadm-ha:cluster"] ?? {};
            rememberSecrets(secret ? possibleSecrets(objectValue) : []); // for the message below
            const settings = Object.entries(config).map(([key, { value }]) => [key, value]);
            await addConfiguredLogins(clusters, Object.fromEntries(settings));
        } catch (error) {
            say(
                `Logs in as the last 'pulumi up' did, because the configuration cannot be used: ${(error as Error).message}`,
            );
        }
        return clusters;
    }

    change(edited: (state: string) => string): void {
        this.pulumi(["stack", "import"], edited(this.export()));
    }

    private pulumi(args: string[], input?: string): string {
        const words = [...args, ...this.options, "--non-interactive"];
        const { status, stdout, stderr } = pulumiSync(words, process.env, { folder: process.cwd(), input });
        if (status !== 0) {
            throw new Error(
                `pulumi ${words.join(" ")} ended with status ${status}:\n${stderr.trim()}\nFix this, then run the same command again.`,
            );
        }
        return stdout;
    }
}
