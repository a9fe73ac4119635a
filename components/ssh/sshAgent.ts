import { spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import type { HostKey } from "../../config/schema/hostKey";

const listed = new Map<string, HostKey[]>();

/** The public keys and certificates of an SSH agent, which is asked once. None if it does not answer. */
export function keysOfAgent(socket: string | undefined): HostKey[] {
    if (socket && !listed.has(socket)) {
        const env = { ...process.env, SSH_AUTH_SOCK: socket };
        const { stdout } = spawnSync("ssh-add", ["-L"], { env, encoding: "utf8", timeout: 10_000 });
        const keys = [...(stdout ?? "").matchAll(/^(\S+) (AAAA\S+)/gm)].map(([, type, key]) => ({ type, key }));
        listed.set(socket, keys);
    }
    return listed.get(socket ?? "") ?? [];
}

export function isCertificate({ type }: HostKey): boolean {
    return type.endsWith("-cert-v01@openssh.com");
}

/**
 * Starts an SSH agent with one key. So OpenSSH's client can use the key, although it is in no file.
 * @returns a function that ends the agent. It also ends with this process, because that closes its stdin
 */
export async function startAgent(socket: string, key: string): Promise<() => void> {
    const script = 'read -r key && printf %b "$key" | ssh-add -q - && echo && read -r end; kill "$SSH_AGENT_PID"';
    const agent = spawn("ssh-agent", ["-a", socket, "sh", "-c", script]);
    let said = "";
    agent.stderr.setEncoding("utf8").on("data", (text: string) => (said += text));
    agent.stdin.on("error", () => {}).write(`${key.replaceAll("\n", "\\n")}\n`);
    const failed = once(agent, "close").then(() => {
        throw new Error(`ssh-agent did not take the login key: ${said.trim()}`);
    });
    await Promise.race([once(agent.stdout, "data"), failed]);
    return () => agent.stdin.end();
}
