import { createPrivateKey } from "node:crypto";

/**
 * Form in which an SSH private key is stored. public: it is only the public key · hardware: it stands for a key on a
 * security token · other-cipher: only OpenSSH can decrypt it
 */
export type PrivateKeyForm = "plain" | "encrypted" | "public" | "hardware" | "other-cipher" | "damaged" | "unreadable";

/** Checks whether the SSH library (ssh2) can read a private key, and whether it needs a passphrase. */
export function privateKeyForm(text: string): PrivateKeyForm {
    const key = tidyKey(text);
    const [, kind, body] = /^-----BEGIN ([A-Z ]*)PRIVATE KEY-----([\s\S]*)-----END/.exec(key) ?? [];
    if (kind === undefined) {
        const unknown = /-----(BEGIN|END) [A-Z ]*PRIVATE KEY/.test(key) ? "damaged" : "unreadable";
        return /^\s*(\S+ AAAA|---- BEGIN SSH2 PUBLIC KEY|-----BEGIN [A-Z ]*PUBLIC KEY)/.test(key) ? "public" : unknown;
    }
    if (kind === "ENCRYPTED ") {
        return "unreadable"; // ssh reads PKCS #8 with a passphrase, ssh2 does not
    }
    if (kind === "OPENSSH ") {
        return openSshForm(Buffer.from(body, "base64"));
    }
    if (body.includes("Proc-Type: 4,ENCRYPTED")) {
        return "encrypted";
    }
    try {
        createPrivateKey(key);
        return "plain";
    } catch {
        return "damaged";
    }
}

/** Removes what editors and mail add to a key: other line ends, indentation, empty lines, and text around it. */
export function tidyKey(text: string): string {
    const [block] = /-----BEGIN [A-Z ]*PRIVATE KEY-----[\s\S]*?-----END [A-Z ]*PRIVATE KEY-----/.exec(text) ?? [];
    if (block === undefined) {
        return text;
    }
    const lines = block.split(/[\r\n]/).flatMap((line) => line.trim() || []);
    // The headers of an encrypted PEM end with an empty line.
    return `${lines.join("\n").replace(/^DEK-Info:.*$/m, "$&\n")}\n`;
}

/** Source: https://github.com/openssh/openssh-portable/blob/master/PROTOCOL.key */
function openSshForm(bytes: Buffer): PrivateKeyForm {
    const magic = "openssh-key-v1\0";
    let place = magic.length;
    const field = (): string => {
        const start = place + 4;
        place = start <= bytes.length ? start + bytes.readUInt32BE(place) : Number.POSITIVE_INFINITY;
        return bytes.toString("latin1", start, place);
    };
    const [cipher] = [field(), field(), field()];
    place += 4; // the number of keys, always 1
    const [publicKey] = [field(), field()];
    const tagLength = /gcm|poly1305/.test(cipher) ? 16 : 0;
    if (bytes.toString("latin1", 0, magic.length) !== magic || place + tagLength !== bytes.length) {
        return "damaged";
    }
    if (publicKey.startsWith("sk-", 4)) {
        return "hardware";
    }
    if (cipher.startsWith("chacha20")) {
        return "other-cipher";
    }
    return cipher === "none" ? "plain" : "encrypted";
}
