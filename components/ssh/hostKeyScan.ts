import { spawnSync } from "node:child_process";
import { fingerprint, type HostKey } from "../../config/schema/hostKey";
import { findHostKey } from "../../config/ssh/knownHosts";
import { KnownHostsFile } from "../../config/ssh/knownHostsFile";

/** Address at which this machine reaches an SSH server. */
export interface SshServer {
    host: string;
    port: number;
}

const patienceSeconds = 3;

/**
 * Asks all servers for their host keys at once, without a login. The answers prove nothing: a person must compare them.
 * @returns a key for each server; undefined if it does not answer, or if ssh-keyscan is missing
 */
export function scanHostKeys(servers: SshServer[]): (HostKey | undefined)[] {
    const ports = [...new Set(servers.map(({ port }) => port))];
    const shown = ports.map((port) => new KnownHostsFile(scan(port, servers), servers));
    return servers.map(({ host, port }) => {
        const found = findHostKey(shown[ports.indexOf(port)], host, port);
        return "key" in found ? found.key : undefined;
    });
}

function scan(port: number, servers: SshServer[]): string {
    const hosts = servers.filter((server) => server.port === port).map(({ host }) => host);
    const words = ["-T", String(patienceSeconds), "-t", "ed25519,ecdsa", "-p", String(port), "--", ...hosts];
    return spawnSync("ssh-keyscan", words, { encoding: "utf8", timeout: 4 * patienceSeconds * 1000 }).stdout ?? "";
}

/**
 * Explains how a person verifies the key of an unknown server.
 * @param seen the key that the server shows; undefined if this machine cannot get it
 * @param from where to run ssh-keyscan instead: "From the bastion, "
 */
export function sayHowToTrust({ host, port }: SshServer, seen: HostKey | undefined, from = ""): string {
    const type = seen?.type.startsWith("ecdsa") ? "ecdsa" : "ed25519";
    const own = `'ssh-keygen -lf /etc/ssh/ssh_host_${type}_key.pub'`;
    if (!seen) {
        const at = port === 22 ? host : `-p ${port} ${host}`;
        return `${from}'ssh-keyscan -t ed25519 ${at} | ssh-keygen -lf -' prints the host's fingerprint; ${own} on its console must print the same`;
    }
    return `The host shows ${seen.type} ${fingerprint(seen)}; only if ${own} on its console prints the same, set hostKey to: ${seen.type} ${seen.key}`;
}
