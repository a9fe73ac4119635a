import { createDecipheriv, pbkdf2Sync } from "node:crypto";
import type { DeliveredFile } from "../hostFiles/delivery";
import { lastLine } from "../ssh/lastLine";

/** The password as a file for the host, in memory. It exists while the step runs. */
export function sealFile(password: string): DeliveredFile {
    return { path: "/run/kubeadm-ha/seal", mode: "0600", content: password };
}

/**
 * A host encrypts the secrets that it sends (hosts/lib/core/seal.sh), with a password from stdin. So no message or log on the way can
 * show them. This reverses its `openssl enc -aes-256-cbc -pbkdf2 -iter 10000 -md sha256 -base64`.
 */
export function unseal(sealed: string, password: string): string {
    const bytes = Buffer.from(lastLine(sealed), "base64");
    if (bytes.subarray(0, 8).toString("latin1") !== "Salted__") {
        throw new Error("the encrypted data from the host is not in the format of openssl enc");
    }
    const salt = bytes.subarray(8, 16);
    const keyAndVector = pbkdf2Sync(password, salt, 10_000, 48, "sha256");
    const decipher = createDecipheriv("aes-256-cbc", keyAndVector.subarray(0, 32), keyAndVector.subarray(32));
    return Buffer.concat([decipher.update(bytes.subarray(16)), decipher.final()]).toString("utf8");
}
