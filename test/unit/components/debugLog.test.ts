import { strict as assert } from "node:assert";
import { execFileSync } from "node:child_process";
import { createPublicKey, generateKeyPairSync } from "node:crypto";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { secretForms } from "../../support/pki/secretForms";

describe("detection of secrets", () => {
    const { privateKey } = generateKeyPairSync("ec", { namedCurve: "P-256" });
    const pem = privateKey.export({ type: "sec1", format: "pem" }) as string;
    const isFoundIn = (text: string, secret: string) => secretForms(secret).some((form) => text.includes(form));

    it("finds a private key as PEM, with and without line breaks, and inside base64", () => {
        for (const text of [pem, pem.replaceAll("\n", "\\n"), ...["", "x", "xy"].map((x) => inBase64(`${x}${pem}`))]) {
            assert.ok(isFoundIn(text, pem), text);
        }
    });

    it("finds a password as plain text and inside base64", () => {
        for (const text of [
            "correct horse",
            ...["a ", "ab ", "abc "].map((x) => inBase64(`${x}correct horse battery`)),
        ]) {
            assert.ok(isFoundIn(text, "correct horse"), text);
        }
    });

    it("does not match the public key", () => {
        for (const key of [privateKey, generateKeyPairSync("rsa", { modulusLength: 2048 }).privateKey]) {
            const text = key.export({ type: "pkcs8", format: "pem" }) as string;
            const open = createPublicKey(text).export({ type: "spki", format: "der" });
            for (const before of [0, 1, 2]) {
                const shown = Buffer.concat([Buffer.alloc(before), open]).toString("base64");
                assert.ok(!isFoundIn(shown, text));
            }
        }
    });

    for (const type of ["ecdsa", "ed25519"]) {
        it(`does not match the public parts of an OpenSSH key: ${type}`, () => {
            const folder = mkdtempSync(join(tmpdir(), "secret-forms-"));
            const make = (name: string) => {
                const file = join(folder, name);
                execFileSync("ssh-keygen", ["-q", "-t", type, "-N", "", "-C", "", "-f", file]);
                return [file, `${file}.pub`].map((each) => readFileSync(each, "utf8"));
            };
            const [secret, open] = make("one");
            const [other] = make("other");
            rmSync(folder, { recursive: true });
            assert.ok(!isFoundIn(open + other, secret));
            assert.ok(isFoundIn(secret, secret));
        });
    }

    it("does not match a different key", () => {
        const other = generateKeyPairSync("ec", { namedCurve: "P-256" }).privateKey;
        const text = other.export({ type: "sec1", format: "pem" }) as string;
        assert.ok(!isFoundIn(text + inBase64(text), pem));
    });
});

function inBase64(text: string): string {
    return Buffer.from(text).toString("base64");
}
