import { existsSync } from "node:fs";
import type { SshSecrets } from "../../config/sshSecrets";
import { pulumiOutput, pulumiSync } from "../stack/pulumiSync";
import { type Project, projectName } from "./project";

/** The Pulumi backend in which a project gets its stack. */
export class Backend {
    readonly url: string;
    readonly needsPassphrase: boolean;
    readonly secretsProvider?: string;
    private readonly user: string;
    private readonly hasStack: boolean;
    private readonly flag: string;

    /** @throws Error that says what to do if the stack could not be created, or if it is that of another cluster */
    constructor(
        private readonly environment: NodeJS.ProcessEnv,
        private readonly stack: string,
        private readonly project: Project,
    ) {
        this.flag = `--stack=${stack}`;
        const { status, stdout, stderr } = pulumiSync(["whoami", "--json", "--non-interactive"], environment);
        if (status !== 0) {
            throw new Error(
                `Pulumi has no backend for the state (${stderr.trim()}).\nRun 'pulumi login --local' to keep the state on this machine, or 'pulumi login' for Pulumi Cloud. Then run this again.`,
            );
        }
        const { secretsprovider, encryptionsalt } = project.stackSettings;
        ({ url: this.url, user: this.user } = JSON.parse(stdout));
        this.secretsProvider = secretsprovider as string | undefined;
        const hasOwnKeys = /^https?:/.test(this.url) || (secretsprovider ?? "passphrase") !== "passphrase";
        this.needsPassphrase = Boolean(encryptionsalt) || !hasOwnKeys;
        const passphrase = environment.PULUMI_CONFIG_PASSPHRASE ?? environment.PULUMI_CONFIG_PASSPHRASE_FILE;
        if (this.needsPassphrase && passphrase === undefined) {
            throw new Error(
                "The stack needs a passphrase, which encrypts the cluster's keys in the state. Set PULUMI_CONFIG_PASSPHRASE or PULUMI_CONFIG_PASSPHRASE_FILE, then run this again. Keep the passphrase: every 'pulumi up' needs it.",
            );
        }
        const all: { name: string; resourceCount?: number }[] = JSON.parse(
            this.pulumi(["stack", "ls", "--json", `--project=${projectName}`]),
        );
        // Outside a project, the names begin with organization and project.
        const same = all.filter(({ name }) => name.split("/").pop() === stack.split("/").pop());
        this.hasStack = same.length > 0;
        // All projects have the same name. With other hosts, `pulumi up` would remove that cluster.
        const isInUse = same.some(({ resourceCount }) => resourceCount);
        if (this.hasStack && !(isInUse ? project.cluster : existsSync(project.stackFile))) {
            throw new Error(
                `The backend has a stack ${stack} already, perhaps of a cluster in another folder. Name a new stack with --stack.`,
            );
        }
    }

    /** A name that means the same stack on every machine. Each has its own default organization. */
    fullStackName(): string {
        if (!/^https?:/.test(this.url) || this.stack.includes("/")) {
            return this.stack;
        }
        // Without a default, Pulumi prints a sentence, and uses the user's own organization.
        const organization = /^\S+$/.exec(this.pulumi(["org", "get-default"]).trim())?.[0] ?? this.user;
        return `${organization}/${projectName}/${this.stack}`;
    }

    /** The secrets for logins, if the stack exists. */
    secrets(): SshSecrets {
        if (!this.hasStack || !this.project.exists) {
            return {};
        }
        const config = JSON.parse(this.pulumi(["config", "--json", "--show-secrets", this.flag]));
        const names = ["sshPrivateKey", "sshPrivateKeyPassword", "sudoPassword", "sudoPasswords"];
        return Object.fromEntries(
            names.map((name) => [
                name,
                config[`${projectName}:${name}`]?.objectValue ?? config[`${projectName}:${name}`]?.value,
            ]),
        );
    }

    /** Creates the stack unless it exists, and selects it. */
    select(): void {
        const { secretsprovider } = this.project.stackSettings;
        this.pulumi([
            "stack",
            "select",
            "--create",
            this.flag,
            ...(secretsprovider ? [`--secrets-provider=${secretsprovider}`] : []),
        ]);
    }

    setSecret(path: string, value: string): void {
        this.pulumi(["config", "set", "--secret", "--path", path, this.flag], value);
    }

    private pulumi(args: string[], input?: string): string {
        return pulumiOutput(args, this.environment, input);
    }
}
