import { type ChildProcess, execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

/** A temporary home folder with keys and agents. Until `remove`, this process uses neither the user's ~/.ssh nor their agent. */
export class KeyFolder {
    readonly folder = mkdtempSync(join(tmpdir(), "keys-"));
    private readonly before = { HOME: process.env.HOME, SSH_AUTH_SOCK: process.env.SSH_AUTH_SOCK };
    private readonly agents: ChildProcess[] = [];

    constructor() {
        process.env.HOME = this.folder;
        delete process.env.SSH_AUTH_SOCK;
    }

    path(name: string): string {
        return join(this.folder, name);
    }

    file(name: string, content: string | Buffer): string {
        writeFileSync(this.path(name), content, { mode: 0o600 });
        return this.path(name);
    }

    text(name: string): string {
        return readFileSync(this.path(name), "utf8");
    }

    /** Makes a key pair. @param options of ssh-keygen. Default: ed25519 without a passphrase */
    key(name: string, ...options: string[]): string {
        execFileSync("ssh-keygen", ["-q", "-t", "ed25519", "-N", "", "-a", "1", ...options, "-f", this.path(name)]);
        return this.path(name);
    }

    /** "TYPE BASE64" */
    publicKey(name: string): string {
        return this.text(`${name}.pub`).trim().split(" ", 2).join(" ");
    }

    /** Writes NAME-cert.pub. */
    sign(name: string, authority: string, ...options: string[]): void {
        execFileSync("ssh-keygen", [
            "-q",
            "-s",
            this.path(authority),
            "-I",
            name,
            ...options,
            this.path(`${name}.pub`),
        ]);
    }

    /** Starts an agent with these keys and their certificates, and makes it that of this process. */
    async useAgent(...names: string[]): Promise<string> {
        const socket = this.path(`agent-${this.agents.length}`);
        const agent = spawn("ssh-agent", ["-D", "-a", socket]);
        this.agents.push(agent);
        await once(agent.stdout, "data");
        process.env.SSH_AUTH_SOCK = socket;
        execFileSync("ssh-add", ["-q", ...names.map((name) => this.path(name))], { stdio: "ignore" });
        return socket;
    }

    remove(): void {
        for (const agent of this.agents) {
            agent.kill();
        }
        for (const [name, value] of Object.entries(this.before)) {
            if (value === undefined) {
                delete process.env[name];
            } else {
                process.env[name] = value;
            }
        }
        rmSync(this.folder, { recursive: true, force: true });
    }
}
