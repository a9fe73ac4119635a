import { spawnSync } from "node:child_process";
import { format } from "node:util";
import { addMissingS3Secret } from "../../components/migrations/4-s3Secret";
import { possibleSecrets, secretsInStackFile } from "../../config/clusterSecrets";
import { masked, rememberSecrets } from "../../config/validation/secrets";
import { type ClusterHosts, clusterKey, hostsInState, hostsOfStack } from "./clusterHosts";
import { type ClusterInState, clustersInState } from "./clusterInState";
import { addConfiguredLogins } from "./configuredLogins";
import { clearInterruptedRun } from "./interruptedRun";
import { pulumiOutput, pulumiSync } from "./pulumiSync";

/** A stack's configuration and state, read and written with the Pulumi CLI. */
export class Stack {
    /**
     * @param name without organization and project
     * @param flags with which the CLI finds the stack
     * @param config returns the JSON of `pulumi config`, or throws why there is none
     */
    constructor(
        readonly name: string,
        private readonly flags: string[],
        private readonly config: () => string,
        private readonly cluster?: string,
    ) {}

    /**
     * The configuration with secrets in plain text, by full names: "kubeadm-ha:cluster". From now on, the console hides
     * these secrets, as the engine does.
     */
    settings(): Record<string, string> {
        for (const method of ["log", "error"] as const) {
            const print = console[method];
            console[method] = (...words: unknown[]): void => print(masked(format(...words)));
        }
        return this.readSettings();
    }

    private readSettings(): Record<string, string> {
        const config: Record<string, { value: string; objectValue?: unknown; secret?: boolean }> = JSON.parse(
            this.config(),
        );
        const { value, secret, objectValue = parsed(value) } = config[clusterKey] ?? {};
        rememberSecrets(
            secretsInStackFile(this.name, clusterKey, objectValue) ?? (secret ? possibleSecrets(objectValue) : []),
        );
        return Object.fromEntries(Object.entries(config).map(([key, one]) => [key, one.value]));
    }

    /** The outputs of the last `pulumi up`, without secrets. */
    outputs(): Record<string, unknown> {
        return JSON.parse(this.pulumi(["stack", "output", "--json"]));
    }

    /**
     * The hosts of the stack file. For the user's own program, those of the last `pulumi up`.
     * @throws ConfigError if the configuration is invalid; Error unless there is one cluster
     */
    hosts(): ClusterHosts {
        const settings = this.settings();
        return clusterKey in settings && this.cluster === undefined
            ? hostsOfStack(settings, () => this.allClusters())
            : hostsInState(onlyCluster(this.clustersInState()));
    }

    /** The clusters in the state, with newer logins. A configuration with mistakes does not stand in the way. */
    async clusters(say: (words: string) => void): Promise<ClusterInState[]> {
        const clusters = this.clustersInState();
        try {
            const settings = this.readSettings();
            addMissingS3Secret(clusters, settings);
            await addConfiguredLogins(clusters, settings);
        } catch (error) {
            say(
                `Logs in as the last 'pulumi up' did, because the configuration cannot be used: ${(error as Error).message}`,
            );
        }
        return clusters;
    }

    /** What the last run has not given each paused worker, by its name. */
    lacksOfPaused(): Record<string, string[]> {
        return this.allClusters().find(({ name }) => name === (this.cluster ?? name))?.lacks ?? {};
    }

    /** Removes what a killed engine has left. */
    clearInterruptedRun(say: (words: string) => void): void {
        clearInterruptedRun(["up", ...this.flags], process.env, process.cwd(), say);
    }

    /**
     * No backend tells whether a stack is locked, except to an operation. This one refreshes no resource.
     * @throws Error if another operation has the lock
     */
    requireNoOtherRun(): void {
        const nothing = ["--target", "**::kubeadm-ha-refreshes-nothing", "--skip-pending-creates"];
        const args = ["refresh", "--yes", "--skip-preview", "--non-interactive", "--message", "kubeadm-ha repair"];
        const { status, stderr } = pulumiSync([...args, ...nothing, ...this.flags], process.env);
        if (status !== 0) {
            throw new Error(
                `The stack ${this.name} seems to be in use, so nothing was changed:\n${stderr.trim()}\nWait until that run has ended. If it was killed, run 'pulumi cancel'. Then run the same command again.`,
            );
        }
    }

    /** The JSON of `pulumi stack export`. Its secrets are encrypted. */
    state(): string {
        return this.pulumi(["stack", "export"]);
    }

    changeState(edited: (state: string) => string): void {
        this.pulumi(["stack", "import"], edited(this.state()));
    }

    /** Runs `pulumi up` on this terminal, and returns its exit status. */
    up(): number {
        return spawnSync("pulumi", ["up", "--yes", "--skip-preview", ...this.flags], { stdio: "inherit" }).status ?? 1;
    }

    private allClusters(): ClusterInState[] {
        return clustersInState(this.pulumi(["stack", "export", "--show-secrets"]));
    }

    /** With the logins of the last run. */
    clustersInState(): ClusterInState[] {
        const all = this.allClusters();
        const chosen = all.filter(({ name }) => name === (this.cluster ?? name));
        if (chosen.length === 0) {
            throw new Error(
                all.length === 0
                    ? `The stack ${this.name} has no cluster. Run 'pulumi up' first, or name another stack with --stack. If its state was lost, see docs/emergencies.md#a-lost-state.`
                    : `The stack ${this.name} has no cluster ${this.cluster}. Its clusters: ${namesOf(all)}`,
            );
        }
        return chosen;
    }

    private pulumi(args: string[], input?: string): string {
        return pulumiOutput([...args, ...this.flags], process.env, input);
    }
}

/** @throws Error if there are several */
export function onlyCluster(clusters: ClusterInState[]): ClusterInState {
    if (clusters.length > 1) {
        throw new Error(`The stack has several clusters: ${namesOf(clusters)}. Name one with --cluster.`);
    }
    return clusters[0];
}

function namesOf(clusters: ClusterInState[]): string {
    return clusters
        .map(({ name }) => name)
        .sort()
        .join(", ");
}

function parsed(text = ""): unknown {
    try {
        return JSON.parse(text);
    } catch {
        return text; // readStack reports it
    }
}
