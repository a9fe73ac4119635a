import { createDecipheriv, pbkdf2Sync } from "node:crypto";
import * as pulumi from "@pulumi/pulumi";
import * as random from "@pulumi/random";
import { type DeliveredFile, deliver } from "../hostFiles/delivery";
import { irreplaceable } from "../pulumi/irreplaceable";
import { parsedOr } from "../pulumi/mocks";
import { lastLine } from "../ssh/lastLine";

/** The password as a file for the host, in memory. It exists while the step runs. */
export function sealFile(password: string): DeliveredFile {
    return { path: "/run/kubeadm-ha/seal", mode: "0600", content: password };
}

/**
 * Transfers secrets from a host to this program. The host encrypts them (hosts/lib/core/seal.sh), with a password from
 * stdin. So no message or log on the way can show them.
 */
export class Seal {
    private readonly password: pulumi.Output<string>;

    constructor(name: string, opts: pulumi.CustomResourceOptions) {
        this.password = irreplaceable(
            "result",
            new random.RandomPassword(name, { length: 48, special: false }, opts),
        ).result;
    }

    /** The password as a file for the host, a secret. */
    get file(): pulumi.Output<DeliveredFile> {
        return pulumi.secret(this.password.apply(sealFile));
    }

    /** Decrypts what the host has encrypted. The result is a secret. */
    open(sealed: pulumi.Output<string>): pulumi.Output<string> {
        return pulumi.secret(
            pulumi
                .all([sealed, this.password])
                .apply(([text, password]) => parsedOr(deliver([]), () => unseal(text, password))),
        );
    }
}

/** Reverses `openssl enc -aes-256-cbc -pbkdf2 -iter 10000 -md sha256 -base64`. */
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
