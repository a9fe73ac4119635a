import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fullPath } from "../../config/files/readText";
import type { HostKey } from "../../config/schema/hostKey";
import { isAuthorities } from "../../config/ssh/knownHosts";
import { agentOf, type Connection, hasKey } from "./connection";
import { keyOfHop } from "./loginKey";
import { isCertificate, keysOfAgent } from "./sshAgent";
import type { Patience } from "./sshClient";

/** The first line on stderr after the login. */
export const begun = "kubeadm-ha: connected";

/** The files that ssh tries if it is told of none. Source: ssh_config(5), IdentityFile */
const defaultIdentities = ["rsa", "ecdsa", "ecdsa_sk", "ed25519", "ed25519_sk"].map((type) => `~/.ssh/id_${type}`);

/** Files with which OpenSSH's client logs in to a host (hop 0) through its bastions. They have no secrets. */
export class OpenSshFiles {
    constructor(
        private readonly folder: string,
        private readonly hops: Connection[],
    ) {}

    /** Source: ssh_config(5) */
    write({ connect, login }: Patience): void {
        const blocks = this.hops.map((hop, index) => {
            const { host, port = 22, user = "root", hostKey = "", openSsh, proxy } = hop;
            const trusted = isAuthorities(hostKey) ? hostKey : `* ${hostKey}`;
            // Not ProxyJump, because each hop gets its own log.
            const jump = ["ssh", "-W", "[%h]:%p", ...this.argumentsOf(index + 1).map(withoutTokens)];
            return [
                `Host hop${index}`,
                `HostName ${host}`,
                `Port ${port}`,
                `User ${user}`,
                `HostKeyAlias ${(openSsh?.hostKeyAlias ?? host).toLowerCase()}`,
                `UserKnownHostsFile ${quoted(this.file(`known_hosts${index}`, trusted))}`,
                `ConnectTimeout ${proxy ? login : connect}`,
                ...this.identitiesOf(hop, index),
                ...(proxy ? [`ProxyCommand ${jump.map((word) => `'${word}'`).join(" ")}`] : []),
                ...(index === 0 ? ["PermitLocalCommand yes", `LocalCommand echo '${begun}' >&2`] : []),
            ].join("\n");
        });
        const common = `Host *
GlobalKnownHostsFile none
StrictHostKeyChecking yes
UpdateHostKeys no
CheckHostIP no
BatchMode yes
ServerAliveInterval 15
ServerAliveCountMax 10
LogLevel DEBUG1`;
        this.file("config", [...blocks, common].join("\n"));
    }

    /** Arguments of ssh, up to the command. */
    argumentsOf(index: number): string[] {
        return ["-F", join(this.folder, "config"), "-E", join(this.folder, `log${index}`), "-T", `hop${index}`];
    }

    /** Socket for an agent with the hop's `privateKey`; undefined if the hop does not log in with that. */
    ownAgentOf(index: number): string | undefined {
        const hop = this.hops[index];
        return hasKey(hop) && !hop.openSsh?.identityFiles ? join(this.folder, `agent${index}`) : undefined;
    }

    /** What ssh has logged about a hop. */
    logOf(index: number): string {
        try {
            return readFileSync(join(this.folder, `log${index}`), "utf8");
        } catch {
            return ""; // ssh has not come to this hop
        }
    }

    private identitiesOf(hop: Connection, index: number): string[] {
        const own = this.ownAgentOf(index);
        const {
            identityFiles = own ? [] : defaultIdentities,
            identitiesOnly,
            certificateFiles = [],
        } = hop.openSsh ?? {};
        const ofAgent = certificatesInAgent(hop).map(({ type, key }, number) =>
            this.file(`certificate${index}-${number}`, `${type} ${key}`),
        );
        return [
            `IdentityAgent ${quoted(own ?? (agentOf(hop) || "none"))}`,
            ...(own ? ["none"] : identityFiles).map((file) => `IdentityFile ${quoted(fullPath(file))}`),
            ...[...certificateFiles, ...ofAgent].map((file) => `CertificateFile ${quoted(fullPath(file))}`),
            ...(identitiesOnly ? ["IdentitiesOnly yes"] : []),
        ];
    }

    private file(name: string, text: string): string {
        writeFileSync(join(this.folder, name), `${text}\n`);
        return join(this.folder, name);
    }
}

/** The certificates for a connection's `privateKey` in the user's agent. A certificate has the fields of its key. */
export function certificatesInAgent(hop: Connection): HostKey[] {
    const blob = keyOfHop(hop)?.getPublicSSH();
    if (!blob) {
        return [];
    }
    const fields = blob.subarray(4 + blob.readUInt32BE(0));
    return keysOfAgent(agentOf(hop)).filter(
        (one) => isCertificate(one) && Buffer.from(one.key, "base64").includes(fields),
    );
}

function quoted(path: string): string {
    return JSON.stringify(withoutTokens(path));
}

function withoutTokens(text: string): string {
    return text.replaceAll("%", "%%");
}
