import { isIP } from "node:net";
import { type HostKey, parseHostKey } from "../../config/schema/hostKey";
import { findAuthorities, findHostKey, hasEntry, revokingLine } from "../../config/ssh/knownHosts";
import { KnownHostsFile } from "../../config/ssh/knownHostsFile";
import type { NamedFile, SshEndpoint } from "../../config/ssh/sshEndpoint";
import type { Mistake } from "../../config/validation/configError";
import type { CommandLimits } from "./commandLimits";
import { type SshServer, sayHowToTrust, scanHostKeys } from "./hostKeyScan";
import { adviceOnAliases } from "./loginFailure";
import type { ProjectFiles } from "./projectFiles";

/** Host keys of a cluster's hosts and bastions. Every connection needs one. */
export class HostKeys {
    /** By the path of the setting: several hosts can share a bastion, which is reported once. */
    private readonly revoked = new Map<string, string>();
    private readonly unknown = new Map<string, { endpoint: SshEndpoint; why: string }>();
    /** By the name of a known_hosts file. */
    private readonly servers = new Map<string | undefined, SshServer[]>();
    private readonly parsed = new Map<string, KnownHostsFile>();

    /** @param endpoints all whose keys will be asked for */
    constructor(
        private readonly files: ProjectFiles,
        endpoints: SshEndpoint[],
        private readonly limits: CommandLimits,
    ) {
        for (const first of endpoints) {
            for (let hop: SshEndpoint | undefined = first; hop; hop = hop.bastion) {
                const servers = this.servers.get(hop.knownHosts?.file) ?? [];
                this.servers.set(hop.knownHosts?.file, servers);
                servers.push(knownAs(hop));
            }
        }
    }

    /** The `hostKey` of the endpoint's connection; undefined if it is not known, which is recorded as a mistake. */
    keyOf(endpoint: SshEndpoint): string | undefined {
        const { path, hostKey, knownHosts } = endpoint;
        const { host, port } = knownAs(endpoint);
        const file = knownHosts && this.read(knownHosts);
        if (hostKey !== undefined) {
            const line = file && revokingLine(file, host, port, parseHostKey(hostKey) as HostKey);
            if (line) {
                this.revoked.set(path, `is marked as @revoked in ${knownHosts?.file}, line ${line}`);
            }
            return hostKey;
        }
        if (!knownHosts) {
            this.unknown.set(path, { endpoint, why: "is missing, and so is cluster.ssh.knownHosts" });
        }
        if (!knownHosts || !file) {
            return undefined;
        }
        const found = findHostKey(file, host, port);
        if ("key" in found) {
            return `${found.key.type} ${found.key.key}`;
        }
        const authorities = findAuthorities(file, host, port);
        if (authorities) {
            const what = `${JSON.stringify(knownHosts.file)} trusts ${host} only by a @cert-authority`;
            this.limits.prevents("authority", knownHosts.path, what);
            return authorities;
        }
        const why = `is missing: ${knownHosts.file} ${found.refused}`;
        if (found.revoked) {
            this.revoked.set(path, why);
        } else {
            this.unknown.set(path, { endpoint, why });
        }
        return undefined;
    }

    /** Whether the configuration says anything about the endpoint's key, or may in a file that is missing. */
    isConfigured(endpoint: SshEndpoint): boolean {
        const { hostKey, knownHosts } = endpoint;
        const { host, port } = knownAs(endpoint);
        const file = knownHosts && this.read(knownHosts);
        return hostKey !== undefined || (file ? hasEntry(file, host, port) : knownHosts !== undefined);
    }

    /** All mistakes. Asks unknown hosts for their keys, so that a person can compare them. */
    mistakes(): Mistake[] {
        const unknown = [...this.unknown.values()];
        const direct = unknown.map(({ endpoint }) => endpoint).filter(({ bastion }) => !bastion);
        const seen = new Map(scanHostKeys(direct).map((key, index) => [direct[index], key]));
        return [
            ...[...this.revoked].map(([path, why]) => ({ path, words: `${why}; generate a new host key` })),
            ...unknown.map(({ endpoint, why }) => {
                const { path, host, bastion, route } = endpoint;
                const mayBeAlias = !route && !seen.get(endpoint) && !isIP(host);
                const how = sayHowToTrust(endpoint, seen.get(endpoint), bastion && "From the bastion, ");
                return { path, words: [why, ...(mayBeAlias ? [adviceOnAliases(host)] : []), how].join(". ") };
            }),
        ].map(({ path, words }) => ({ path: `${path}.hostKey`, words }));
    }

    private read(named: NamedFile): KnownHostsFile | undefined {
        const text = this.files.read(named);
        if (text !== undefined && !this.parsed.has(named.file)) {
            this.parsed.set(named.file, new KnownHostsFile(text, this.servers.get(named.file) ?? []));
        }
        return this.parsed.get(named.file);
    }
}

/** ssh looks an alias up without a port. */
export function knownAs({ host, port, route }: SshEndpoint): SshServer {
    return route?.hostKeyAlias ? { host: route.hostKeyAlias, port: 22 } : { host, port };
}
