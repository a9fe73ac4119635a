import { strict as assert } from "node:assert";
import { spawnSync } from "node:child_process";
import { chmodSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, join } from "node:path";
import * as pulumi from "@pulumi/pulumi";
import { asRoot, type Elevation, elevationOf, stdinFor } from "../../../components/ssh/sudo";

const withPassword: Elevation = { how: "password", password: "right horse" };

function plainOf(input: pulumi.Input<string>): Promise<string> {
    return new Promise((resolve) => pulumi.output(input).apply(resolve));
}

describe("sudo", () => {
    it("leaves root's commands unchanged, and uses 'sudo -n' without a password", () => {
        assert.equal(asRoot("step join", { how: "root" }), "step join");
        assert.equal(asRoot("step join", { how: "passwordless" }), "sudo -n step join");
        assert.equal(stdinFor("#file", { how: "root" }), "#file");
        assert.equal(stdinFor("#file", { how: "passwordless" }), "#file");
    });

    it("receives the password on stdin, marked as a secret, and not in the command", async () => {
        assert.doesNotMatch(asRoot("step join", withPassword), /horse/);
        assert.match(asRoot("step join", withPassword), / step join$/);
        const stdin = pulumi.output(stdinFor("#file", withPassword));
        assert.equal(await plainOf(stdin), "right horse\nright horse\n\n#file");
        assert.equal(await pulumi.isSecret(stdin), true);
    });

    it("ignores a line break at the end of the password", async () => {
        const stdin = stdinFor("", { how: "password", password: "right horse\n" });
        assert.equal(await plainOf(stdin), "right horse\nright horse\n\n");
    });

    it("is detected from the command and stdin of a step", async () => {
        for (const elevation of [{ how: "root" }, { how: "passwordless" }, withPassword] as Elevation[]) {
            const command = asRoot("sh -c 'read -r s && exec step prepare'", elevation);
            assert.deepEqual(elevationOf(command, await plainOf(stdinFor("archive\n", elevation))), elevation);
        }
    });

    it("is detected from the command that version 0.4.0 has stored", () => {
        const command = `sh -c 'IFS= read -r p; printf "%s\\n" "$p" | sudo -k -S -p "" -v && exec sudo -k -S' step leave`;
        assert.deepEqual(elevationOf(command, "right horse\nright horse\n\n"), withPassword);
    });

    /**
     * Replaces sudo, which not every machine has, with a script that records its input. test/lab uses the real sudo.
     */
    describe("with a password, in a shell", () => {
        const folder = mkdtempSync(join(tmpdir(), "sudo-test-"));
        after(() => rmSync(folder, { recursive: true }));

        function run(asks: boolean, password: string, read = "IFS= read -r answer") {
            const check = asks ? `${read}; [ "$answer" = 'right  horse\\' ] || { echo refused >&2; exit 1; }` : ":";
            const options = "while :; do case $1 in -p) shift 2 ;; -[kS]) shift ;; *) break ;; esac; done";
            writeFileSync(
                join(folder, "sudo"),
                `#!/bin/sh\necho "$@" >>${folder}/asked\n${check}\n${options}\n[ "$1" = -v ] || exec "$@"\n`,
            );
            chmodSync(join(folder, "sudo"), 0o755);
            writeFileSync(join(folder, "asked"), "");
            const { status, stdout, stderr } = spawnSync(
                "sh",
                ["-c", asRoot("sh -c 'read -r a && echo \"$a\" && exec cat'", withPassword)],
                {
                    input: `${password}\n${password}\n\narchive\n\n#file\n`,
                    encoding: "utf8",
                    env: { PATH: `${folder}${delimiter}${process.env.PATH}` },
                },
            );
            const tries = readFileSync(join(folder, "asked"), "utf8").trim().split("\n").length;
            return { status, stdout, stderr, tries };
        }

        for (const asks of [true, false]) {
            it(`passes stdin unchanged to the step if sudo ${asks ? "asks" : "does not ask"}`, () => {
                const outcome = run(asks, "right  horse\\");
                assert.deepEqual(outcome, { status: 0, stdout: "archive\n\n#file\n", stderr: "", tries: 2 });
            });
        }

        // Source: sudo-rs 0.2.5, which test/cluster/sudoRs.test.ts runs. Rust's buffer for stdin has 8 KiB.
        it("passes stdin unchanged to the step if sudo reads ahead", () => {
            const outcome = run(
                true,
                "right  horse\\",
                "answer=$(sleep 0.1; dd bs=8192 count=1 status=none | sed -n 1p)",
            );
            assert.deepEqual(outcome, { status: 0, stdout: "archive\n\n#file\n", stderr: "", tries: 2 });
        });

        it("tries a wrong password only once", () => {
            assert.deepEqual(run(true, "wrong"), { status: 1, stdout: "", stderr: "refused\n", tries: 1 });
        });
    });
});
