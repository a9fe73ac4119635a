import { strict as assert } from "node:assert";
import { execFileSync } from "node:child_process";
import { createPrivateKey, createPublicKey, type KeyObject, verify } from "node:crypto";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { loginKeyOf, unlockedKey } from "../../../components/ssh/loginKey";
import { bundle } from "../../../package/bundle";

describe("Ed25519 login key in PKCS #8", () => {
    /** RFC 8410, section 7: a fixed head, then the 32 bytes of the private key. */
    const keyOf = (number: number): KeyObject => {
        const key = Buffer.from(`302e020100300506032b657004220420${number.toString(16).padStart(64, "0")}`, "hex");
        return createPrivateKey({ key, format: "der", type: "pkcs8" });
    };
    const pemOf = (key: KeyObject) => key.export({ type: "pkcs8", format: "pem" }) as string;
    const publicOf = (key: KeyObject) => Buffer.from(key.export({ format: "jwk" }).x as string, "base64url");
    let folder: string;
    before(() => {
        folder = mkdtempSync(join(tmpdir(), "login-key-"));
    });
    after(() => rmSync(folder, { recursive: true }));

    it("signs with ssh2, and OpenSSH reads it, also if both halves begin with zeros", () => {
        const numbers = Array.from({ length: 2000 }, (_, number) => number);
        for (const key of [keyOf(1), keyOf(numbers.find((one) => publicOf(keyOf(one))[0] === 0) as number)]) {
            const parsed = loginKeyOf(pemOf(key), undefined);
            const message = Buffer.from("a message");
            assert.ok(verify(null, message, createPublicKey(key), parsed.sign(message)));
            writeFileSync(join(folder, "key"), unlockedKey(parsed), { mode: 0o600 });
            const [, read] = execFileSync("ssh-keygen", ["-y", "-f", join(folder, "key")], { encoding: "utf8" }).split(
                /\s/,
            );
            assert.deepEqual(Buffer.from(read, "base64").subarray(-32), publicOf(key));
        }
    });

    it("is read in a bundle such as that of the plugin", async () => {
        await bundle("components/ssh/loginKey.ts", folder, "loginKey.js", "bundle");
        const bundled: typeof loginKeyOf = require(join(folder, "loginKey.js")).loginKeyOf;
        assert.deepEqual(
            bundled(pemOf(keyOf(1)), undefined)
                .getPublicSSH()
                .subarray(-32),
            publicOf(keyOf(1)),
        );
    });
});
