import { byType, fingerprint, type HostKey, isUsable } from "../schema/hostKey";
import { KnownHostsFile, type KnownLine } from "./knownHostsFile";

/**
 * Key of a host, or the reason why the file has no usable key; the reason completes the sentence "FILE …". `revoked`
 * means that the file marks the host's keys as revoked.
 */
export type KnownHostKey = { key: HostKey } | { refused: string; revoked: boolean };

/** Finds a host's key. It refuses keys that ssh accepts but this program cannot check: RSA keys, several keys of one type. */
export function findHostKey(knownHosts: KnownHostsFile | string, host: string, port: number): KnownHostKey {
    const file = fileOf(knownHosts, host, port);
    const lines = linesFor(file, host, port);
    const revoked = new Set(marked(lines, "@revoked").map(({ key }) => key.key));
    // As in ssh, lines with [host]:port take precedence over others.
    const exact = marked(file.linesOf(host, port), undefined);
    const own = exact.length > 0 ? exact : marked(lines, undefined);
    const valid = own.filter(({ key }) => !revoked.has(key.key));
    const [best] = byType(valid.map(({ key }) => key).filter(isUsable));
    const rivals = valid.filter(({ key }) => key.type === best?.type);
    if (best && rivals.every(({ key }) => key.key === best.key)) {
        return { key: best };
    }
    const name = port === 22 ? host : `${host} port ${port}`;
    return best
        ? {
              refused: `has several ${best.type} keys of ${name} (lines ${numbersOf(rivals)}): keep only the valid one`,
              revoked: false,
          }
        : whyNone(name, own, valid);
}

/** Whether any line is about this host, even one that revokes a key. */
export function hasEntry(file: KnownHostsFile, host: string, port: number): boolean {
    return linesFor(file, host, port).length > 0;
}

/** Returns the number of the line that revokes this key; undefined if there is none. */
export function revokingLine(
    knownHosts: KnownHostsFile | string,
    host: string,
    port: number,
    key: HostKey,
): number | undefined {
    const lines = linesFor(fileOf(knownHosts, host, port), host, port);
    return marked(lines, "@revoked").find((line) => line.key.key === key.key)?.number;
}

/**
 * Returns the authorities that may sign the host's certificate, and the keys that are revoked, as the text of a known_hosts
 * file for this host alone; undefined if there is no authority.
 */
export function findAuthorities(file: KnownHostsFile, host: string, port: number): string | undefined {
    const lines = linesFor(file, host, port);
    const authorities = marked(lines, "@cert-authority");
    const all = [...authorities, ...marked(lines, "@revoked")];
    return authorities.length > 0
        ? all.map(({ marker, key }) => `${marker} * ${key.type} ${key.key}`).join("\n")
        : undefined;
}

/** Whether the `hostKey` of a connection is a result of `findAuthorities`. */
export function isAuthorities(hostKey: string): boolean {
    return hostKey.startsWith("@cert-authority ");
}

function fileOf(knownHosts: KnownHostsFile | string, host: string, port: number): KnownHostsFile {
    return typeof knownHosts === "string" ? new KnownHostsFile(knownHosts, [{ host, port }]) : knownHosts;
}

/** A line without a port is for all ports of the host. */
function linesFor(file: KnownHostsFile, host: string, port: number): KnownLine[] {
    return [...new Set([...file.linesOf(host, port), ...file.linesOf(host, 22)])];
}

function marked(lines: KnownLine[], marker: string | undefined): KnownLine[] {
    return lines.filter((line) => line.marker === marker);
}

function whyNone(name: string, own: KnownLine[], valid: KnownLine[]): KnownHostKey {
    if (valid.length > 0) {
        const types = valid.map(({ key }) => key.type).join(", ");
        return {
            refused: `has only a key of ${name} of a type that cannot be checked (${types}, line ${numbersOf(valid)})`,
            revoked: false,
        };
    }
    if (own.length > 0) {
        const prints = own.map(({ key }) => fingerprint(key)).join(", ");
        return { refused: `marks the key of ${name} as @revoked (${prints})`, revoked: true };
    }
    return { refused: `has no key of ${name}`, revoked: false };
}

function numbersOf(lines: KnownLine[]): string {
    return lines.map(({ number }) => number).join(", ");
}
