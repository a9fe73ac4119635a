import { existsSync } from "node:fs";
import type { types } from "@pulumi/command";
import * as pulumi from "@pulumi/pulumi";
import { privateKeyForm } from "../../config/ssh/privateKey";
import type { NamedFile } from "../../config/ssh/sshEndpoint";
import type { SshSecrets } from "../../config/sshSecrets";
import type { Mistake } from "../../config/validation/configError";
import { type ProjectFiles, unknownText } from "./projectFiles";

/** The login key in the arguments of a connection. */
export type Login = Pick<types.input.remote.ConnectionArgs, "privateKey" | "privateKeyPassword">;

/** Keys for the login: from a file, else from the stack, else from the SSH agent, which the SSH client asks by itself. */
export class PrivateKeys {
    private readonly unusable = new Map<string, Mistake>();
    private needsAgent = false;

    constructor(
        private readonly files: ProjectFiles,
        private readonly secrets: SshSecrets,
    ) {}

    login(named: NamedFile | undefined): Login {
        if (named) {
            return this.fromFile(named);
        }
        if (this.secrets.sshPrivateKey === undefined) {
            this.needsAgent = true;
            return {};
        }
        return this.withPassword(this.secrets.sshPrivateKey);
    }

    /** Keys that cannot be used. */
    mistakes(): Mistake[] {
        return [...this.unusable.values()];
    }

    /** Missing keys or agents. A preview does not need them. */
    absent(): Mistake[] {
        const socket = process.env.SSH_AUTH_SOCK;
        if (!this.needsAgent || (socket && existsSync(socket))) {
            return [];
        }
        const fault = socket ? `"${socket}" does not exist` : "is not set";
        const words = `is missing, the secret sshPrivateKey is not set, and there is no SSH agent (SSH_AUTH_SOCK ${fault})`;
        return [{ path: "cluster.ssh.privateKeyFile", words }];
    }

    private fromFile(named: NamedFile): Login {
        const text = this.files.read(named);
        if (text === undefined) {
            return { privateKey: unknownText };
        }
        const form = privateKeyForm(text);
        const isUnlocked = form !== "encrypted" || this.secrets.sshPrivateKeyPassword !== undefined;
        if (form === "unreadable") {
            this.refuse(named, "has no private key in a supported format; 'ssh-keygen -p' converts one");
        } else if (!isUnlocked) {
            this.refuse(
                named,
                "has a passphrase: run 'pulumi config set --secret sshPrivateKeyPassword', or use an SSH agent instead",
            );
        }
        // remote.Command refuses a password for a key that has none.
        return form === "encrypted" ? this.withPassword(text) : { privateKey: pulumi.secret(text) };
    }

    private refuse({ file, path }: NamedFile, words: string): void {
        this.unusable.set(file, { path, words: `${JSON.stringify(file)} ${words}` });
    }

    private withPassword(key: pulumi.Input<string>): Login {
        const { sshPrivateKeyPassword: password } = this.secrets;
        return {
            privateKey: pulumi.secret(key),
            ...(password !== undefined && { privateKeyPassword: pulumi.secret(password) }),
        };
    }
}
