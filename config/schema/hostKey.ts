import { createHash } from "node:crypto";

/** Public key of a host, as in /etc/ssh/ssh_host_*_key.pub. */
export interface HostKey {
    /** "ssh-ed25519", "ecdsa-sha2-nistp256" … */
    type: string;
    /** The key in SSH's wire format, base64. */
    key: string;
}

/**
 * Key types that can be checked, best first. The SSH client requests only the type of the configured key. For an
 * RSA key it requests "ssh-rsa", which sshd 8.8 and newer refuse.
 */
export const usableTypes = ["ssh-ed25519", "ecdsa-sha2-nistp256", "ecdsa-sha2-nistp384", "ecdsa-sha2-nistp521"];

/** Parses "TYPE BASE64 …"; returns undefined if it is not a complete key. */
export function parseHostKey(text: string): HostKey | undefined {
    const [type, key] = text.trim().split(/\s+/);
    return key !== undefined && isKeyOf(type, key) ? { type, key } : undefined;
}

/** Checks whether the SSH client can verify a host with this key. */
export function isUsable({ type }: HostKey): boolean {
    return usableTypes.includes(type);
}

/** Sorts keys, best type first. */
export function byType(keys: HostKey[]): HostKey[] {
    const place = ({ type }: HostKey) => (usableTypes.includes(type) ? usableTypes.indexOf(type) : usableTypes.length);
    return [...keys].sort((one, other) => place(one) - place(other));
}

/** Fingerprint as ssh and ssh-keygen -l show it: "SHA256:…". */
export function fingerprint({ key }: HostKey): string {
    const digest = createHash("sha256").update(Buffer.from(key, "base64")).digest("base64");
    return `SHA256:${digest.replace(/=+$/, "")}`;
}

/** Describes what is wrong with a `hostKey` of the configuration; undefined if it is valid. */
export function hostKeyMistake(text: string): string | undefined {
    const parsed = parseHostKey(text);
    if (!parsed) {
        return "is not a host key as in /etc/ssh/ssh_host_*_key.pub; example: ssh-ed25519 AAAA…";
    }
    return isUsable(parsed)
        ? undefined
        : "has a type that cannot be checked; set the host's ed25519 key (/etc/ssh/ssh_host_ed25519_key.pub)";
}

/** Checks the wire format: a sequence of fields, each after its length. The first field is the type. */
function isKeyOf(type: string, key: string): boolean {
    const bytes = Buffer.from(key, "base64");
    const fields: Buffer[] = [];
    let place = 0;
    while (place + 4 <= bytes.length) {
        const end = place + 4 + bytes.readUInt32BE(place);
        fields.push(bytes.subarray(place + 4, end));
        place = end;
    }
    const isWhole = place === bytes.length && bytes.toString("base64") === key;
    return isWhole && fields.length > 1 && fields[0].toString() === type;
}
