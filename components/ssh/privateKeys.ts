import { existsSync } from "node:fs";
import { homedir } from "node:os";
import * as pulumi from "@pulumi/pulumi";
import { orFileError } from "../../config/files/fileError";
import { fullPath, readText } from "../../config/files/readText";
import { type PrivateKeyForm, privateKeyForm } from "../../config/ssh/privateKey";
import { configFilePath, type NamedFile, type SshEndpoint } from "../../config/ssh/sshEndpoint";
import type { SshSecrets } from "../../config/sshSecrets";
import type { Mistake } from "../../config/validation/configError";
import type { SshRoute } from "../../config/validation/sshRoute";
import type { CommandLimits } from "./commandLimits";
import { agentOf, type ConnectionArgs } from "./connection";
import { type ProjectFiles, unknownText } from "./projectFiles";
import { keysOfAgent } from "./sshAgent";

/** The login key in the arguments of a connection. */
export type Login = Pick<
    ConnectionArgs,
    "privateKey" | "privateKeyFile" | "privateKeyPassword" | "agentSocketPath" | "openSsh"
>;

/** Default of MaxAuthTries in sshd_config(5). Each key that is offered is a try. */
const maxAuthTries = 6;

const refusals: Partial<Record<PrivateKeyForm, string>> = {
    unreadable: "has no private key in a supported format; 'ssh-keygen -p' converts one",
    damaged: "has a private key that is damaged: a part of it is missing or changed. Copy the file again",
    "other-cipher":
        "is encrypted with chacha20-poly1305, which is not supported; 'ssh-keygen -p -Z aes256-ctr' converts it",
    encrypted: "has a passphrase: run 'pulumi config set --secret sshPrivateKeyPassword', or use an SSH agent instead",
};

/** Keys for the login: from a file, else from the stack, else from `ssh.configFile`, else from the SSH agent. */
export class PrivateKeys {
    private readonly unusable = new Map<string, Mistake>();
    private readonly missing = new Map<string, Mistake>();
    /** Most hosts share one login. */
    private readonly logins = new Map<string, Login>();

    constructor(
        private readonly files: ProjectFiles,
        private readonly secrets: SshSecrets,
        private readonly limits: CommandLimits,
    ) {}

    login({ privateKeyFile, route }: Pick<SshEndpoint, "privateKeyFile" | "route">): Login {
        const { identityFiles, identitiesOnly, certificateFiles = [], agent } = route ?? {};
        const id = JSON.stringify([privateKeyFile?.file, identityFiles, identitiesOnly, certificateFiles, agent]);
        const login = this.logins.get(id) ?? {
            ...this.withCertificates(this.keyOf(privateKeyFile, route), certificateFiles, configFilePath),
            ...(agent && { agentSocketPath: agent }),
        };
        this.logins.set(id, login);
        return login;
    }

    /** Keys that cannot be used. */
    mistakes(): Mistake[] {
        return [...this.unusable.values()];
    }

    /** Missing keys or agents. A preview does not need them. */
    absent(): Mistake[] {
        return [...this.missing.values()];
    }

    private keyOf(named: NamedFile | undefined, route: SshRoute | undefined): Login {
        const agent = agentOf({ agentSocketPath: route?.agent });
        if (named) {
            return this.fromFile(named, agent);
        }
        if (this.secrets.sshPrivateKey !== undefined) {
            return this.withPassword({ privateKey: pulumi.secret(this.secrets.sshPrivateKey) });
        }
        return route?.identityFiles.length ? this.fromRoute(route, agent) : this.fromAgent(agent);
    }

    private fromAgent(socket: string | undefined): Login {
        const path = "cluster.ssh.privateKeyFile";
        if (!socket || !existsSync(socket)) {
            const fault = socket ? `"${socket}" does not exist` : "is not set";
            const words = `is missing, the secret sshPrivateKey is not set, and there is no SSH agent (SSH_AUTH_SOCK ${fault})`;
            this.missing.set(path, { path, words });
        }
        const count = keysOfAgent(socket).length;
        if (count > maxAuthTries) {
            const what = `is missing, so all ${count} keys of the SSH agent are offered, but sshd allows ${maxAuthTries} by default. Name the right key; with our plugin, its .pub file is enough`;
            this.limits.endangers("many keys", path, what);
        }
        return {};
    }

    private fromFile(named: NamedFile, agent: string | undefined): Login {
        const { file, path } = named;
        const text = this.files.read(named);
        // Also with a key that needs no passphrase, because that of a colleague may need it.
        const login = this.withPassword({ privateKeyFile: portable(file) });
        if (text === undefined) {
            return file.endsWith(".pub") ? { privateKey: unknownText } : login;
        }
        const form = privateKeyForm(text);
        if (form === "public" || form === "hardware") {
            if (form === "public") {
                this.requireInAgent(named, text, agent);
            }
            const kind = form === "public" ? "a public key, which chooses a key of the SSH agent" : "a hardware key";
            this.limits.prevents(form, path, `${JSON.stringify(file)} is ${kind}`);
            return { openSsh: { identityFiles: [file], identitiesOnly: true } };
        }
        if (!this.isUsable(form)) {
            this.unusable.set(file, { path, words: `${JSON.stringify(file)} ${refusals[form]}` });
        }
        const beside = [`${file}-cert.pub`].filter((one) => existsSync(fullPath(one)));
        return this.withCertificates(login, beside, path);
    }

    /** Only OpenSSH's client tries several files, and finds the key of a locked file in the agent. */
    private fromRoute({ identityFiles, identitiesOnly }: SshRoute, agent: string | undefined): Login {
        const formOf = (file: string) => orFileError(() => privateKeyForm(readText(file).text));
        const file = identityFiles.find((one) => this.isUsable(formOf(one)));
        const login = file ? this.fromFile({ file, path: configFilePath }, agent) : {};
        // ssh cannot use the stack's passphrase.
        if (file && (identityFiles.length === 1 || formOf(file) === "encrypted")) {
            return login;
        }
        const offered = file ? `only ${file}` : "the keys of the SSH agent instead";
        const what = `has the IdentityFile ${identityFiles.join(", ")}, but remote.Command offers ${offered}`;
        this.limits.endangers("identities", configFilePath, what);
        if (!file && !identityFiles.some((one) => formOf(one) === "hardware") && keysOfAgent(agent).length === 0) {
            const words = `has the IdentityFile ${identityFiles.join(", ")}, which cannot be used without the SSH agent, but that has no key. Run 'ssh-add', or set the secret sshPrivateKeyPassword`;
            this.missing.set(configFilePath, { path: configFilePath, words });
        }
        return { ...login, openSsh: { identityFiles, identitiesOnly } };
    }

    private requireInAgent({ file, path }: NamedFile, text: string, agent: string | undefined): void {
        if (keysOfAgent(agent).some(({ key }) => text.includes(key))) {
            return;
        }
        const words = `${JSON.stringify(file)} is a public key, and the SSH agent does not have its private key; name the file with the private key, or add that to the agent`;
        // With the private key beside it, the wrong file is named. Otherwise this may be a preview in CI.
        const isMixedUp = file.endsWith(".pub") && existsSync(fullPath(file.replace(/(-cert)?\.pub$/, "")));
        (isMixedUp ? this.unusable : this.missing).set(file, { path, words });
    }

    private isUsable(form: unknown): boolean {
        return form === "plain" || (form === "encrypted" && this.secrets.sshPrivateKeyPassword !== undefined);
    }

    private withCertificates(login: Login, files: string[], path: string): Login {
        if (files.length === 0) {
            return login;
        }
        const what = `comes with the certificate ${files[0]}, but remote.Command offers certificates only from the SSH agent, and only if no key is set`;
        this.limits.endangers("certificate", path, what);
        const certificateFiles = [...files, ...(login.openSsh?.certificateFiles ?? [])];
        return { ...login, openSsh: { ...login.openSsh, certificateFiles } };
    }

    private withPassword(key: Login): Login {
        const { sshPrivateKeyPassword: password } = this.secrets;
        return { ...key, ...(password !== undefined && { privateKeyPassword: pulumi.secret(password) }) };
    }
}

/** A program may compute a path from the home folder or from its own, which differ between users. The inner one counts. */
function portable(file: string): string {
    const forms = Object.entries({ "~": homedir(), ".": process.cwd() }).flatMap(([short, folder]) =>
        file.startsWith(`${folder}/`) ? short + file.slice(folder.length) : [],
    );
    return forms.sort((one, other) => one.length - other.length)[0] ?? file;
}
