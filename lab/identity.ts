import { existsSync, mkdirSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { slownessOf } from "./labFolder";
import { addressOf, labHostNames } from "./labHosts";
import { run } from "./run";

/**
 * Creates the key that opens all hosts and the host key of each host, unless they exist. Writes the files with which
 * ssh and the hosts find each other. They cover all possible hosts, so nothing changes when a host is added.
 */
export async function makeIdentities(folder: string, subnet: string): Promise<void> {
    mkdirSync(join(folder, "keys"), { recursive: true, mode: 0o700 });
    const keys = [{ file: join(folder, "id_ed25519"), owner: "lab" }].concat(
        labHostNames.map((host) => ({ file: join(folder, "keys", host), owner: `root@${host}` })),
    );
    await Promise.all(keys.filter((key) => !existsSync(key.file)).map((key) => makeKey(key.file, key.owner)));
    writeFileSync(join(folder, "known_hosts"), knownHosts(folder, subnet));
    writeFileSync(join(folder, "etc-hosts"), etcHosts(subnet));
}

/** Writes the configuration of ssh for all possible hosts. Their time limits depend on the kind of their disks. */
export function writeSshConfig(folder: string, subnet: string): void {
    writeFileSync(join(folder, "ssh_config"), sshConfig(folder, subnet));
}

/** Returns a host's public key as in known_hosts: "ssh-ed25519 AAAA…". */
export function hostKeyOf(folder: string, host: string): string {
    return readFileSync(join(folder, "keys", `${host}.pub`), "utf8")
        .split(" ")
        .slice(0, 2)
        .join(" ")
        .trim();
}

/** Creates a key under a temporary name: an interrupted `up` must not leave a key without its .pub. */
async function makeKey(file: string, owner: string): Promise<void> {
    const unfinished = `${file}.unfinished-${process.pid}`;
    await run("ssh-keygen", ["-q", "-t", "ed25519", "-N", "", "-C", owner, "-f", unfinished]);
    renameSync(`${unfinished}.pub`, `${file}.pub`);
    renameSync(unfinished, file);
}

function knownHosts(folder: string, subnet: string): string {
    return lines(labHostNames.map((host) => `${addressOf(host, subnet)},${host} ${hostKeyOf(folder, host)}`));
}

function sshConfig(folder: string, subnet: string): string {
    const hosts = labHostNames.flatMap((host) => [
        `Host ${host}`,
        `    HostName ${addressOf(host, subnet)}`,
        `    ConnectTimeout ${5 * slownessOf(folder, host)}`,
    ]);
    return lines([
        ...hosts,
        "Host *",
        "    User root",
        `    IdentityFile "${join(folder, "id_ed25519")}"`,
        "    IdentitiesOnly yes",
        `    UserKnownHostsFile "${join(folder, "known_hosts")}"`,
        "    StrictHostKeyChecking yes",
    ]);
}

function etcHosts(subnet: string): string {
    return lines([
        "127.0.0.1 localhost",
        "::1 localhost",
        ...labHostNames.map((host) => `${addressOf(host, subnet)} ${host}`),
    ]);
}

function lines(all: string[]): string {
    return `${all.join("\n")}\n`;
}
