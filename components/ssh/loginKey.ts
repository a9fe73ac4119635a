import { createPrivateKey } from "node:crypto";
import { type ParsedKey, utils } from "ssh2";
import { parsePrivateKey } from "sshpk";
import { FileError, orFileError } from "../../config/files/fileError";
import { readText } from "../../config/files/readText";
import { privateKeyForm, tidyKey } from "../../config/ssh/privateKey";
import type { Connection } from "./connection";

/** The private key or its passphrase cannot be used. */
export class UnusableKey extends Error {}

/** Parses a private key for the login. Returns an error that says why it cannot be used. */
export function parseLoginKey(text: string, passphrase: string | undefined): ParsedKey | UnusableKey {
    const form = privateKeyForm(text);
    const parsed =
        form === "damaged" ? new Error("it is damaged") : utils.parseKey(readable(tidyKey(text)), passphrase);
    if (!(parsed instanceof Error)) {
        return form === "public" ? new UnusableKey("the login key is only a public key") : [parsed].flat()[0];
    }
    const advice = {
        encrypted: "the secret sshPrivateKeyPassword must be its passphrase",
        damaged: "copy it again",
        "other-cipher": "'ssh-keygen -p -Z aes256-ctr' converts it",
    }[form as string];
    return new UnusableKey(
        `the login key cannot be read (${parsed.message}); ${advice ?? "'ssh-keygen -p' converts it"}`,
    );
}

/** Parsed once, also if that fails: a passphrase makes it slow on purpose. */
const parsedKeys = new Map<string, ParsedKey | UnusableKey>();

/** Undefined if only the SSH agent has its key. @throws UnusableKey */
export function keyOfHop({ privateKey, privateKeyFile, privateKeyPassword }: Connection): ParsedKey | undefined {
    const text = privateKeyFile ? orFileError(() => readText(privateKeyFile).text) : privateKey || undefined;
    if (text instanceof FileError) {
        throw new UnusableKey(`the login key ${text.message}`);
    }
    return text === undefined ? undefined : loginKeyOf(text, privateKeyPassword);
}

/** @throws UnusableKey */
export function loginKeyOf(text: string, passphrase: string | undefined): ParsedKey {
    const id = JSON.stringify([text, passphrase]);
    const key = parsedKeys.get(id) ?? parseLoginKey(text, passphrase);
    parsedKeys.set(id, key);
    if (key instanceof UnusableKey) {
        throw key;
    }
    return key;
}

/** The key without its passphrase, in a format that OpenSSH reads. */
export function unlockedKey(key: ParsedKey): string {
    return readable(`${key.getPrivatePEM().trim()}\n`);
}

/** Converts PKCS #8, which ssh2 does not read. */
function readable(text: string): string {
    if (!text.includes("-----BEGIN PRIVATE KEY-----")) {
        return text;
    }
    const key = createPrivateKey(text);
    if (key.asymmetricKeyType === "ed25519") {
        return parsePrivateKey(key.export({ type: "pkcs8", format: "pem" }), "pem").toString("openssh");
    }
    const type = { rsa: "pkcs1" as const, ec: "sec1" as const }[key.asymmetricKeyType as "rsa" | "ec"];
    return type ? (key.export({ type, format: "pem" }) as string) : text;
}
