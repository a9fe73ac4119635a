import { strict as assert } from "node:assert";
import { spawnSync } from "node:child_process";
import { chmodSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, join } from "node:path";
import * as pulumi from "@pulumi/pulumi";
import { asRoot, type Elevation, stdinFor } from "../../../components/ssh/sudo";

const withPassword: Elevation = { how: "password", password: "right horse" };

function plainOf(input: pulumi.Input<string>): Promise<string> {
    return new Promise((resolve) => pulumi.output(input).apply(resolve));
}

describe("sudo", () => {
    it("leaves root's commands unchanged, and stdin without a password", () => {
        assert.equal(asRoot("step join", { how: "root" }), "step join");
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

    /**
     * Replaces sudo, which not every machine has, with a script that records its input. test/lab uses the real sudo.
     */
    describe("in a shell", () => {
        const folder = mkdtempSync(join(tmpdir(), "sudo-test-"));
        after(() => rmSync(folder, { recursive: true }));

        function runWith(elevation: Elevation, input: string, check: string, start = 'exec "$@"') {
            const options = "while :; do case $1 in -p) shift 2 ;; -[kSn]) shift ;; *) break ;; esac; done";
            writeFileSync(
                join(folder, "sudo"),
                `#!/bin/sh\necho once >>${folder}/asked\n${check}\n${options}\n[ "$1" = -v ] || ${start}\n`,
            );
            chmodSync(join(folder, "sudo"), 0o755);
            writeFileSync(join(folder, "asked"), "");
            const { status, stdout, stderr } = spawnSync(
                "sh",
                ["-c", asRoot("sh -c 'read -r a && echo \"$a\" && exec cat'", elevation)],
                { input, encoding: "utf8", env: { USER: "ops", PATH: `${folder}${delimiter}${process.env.PATH}` } },
            );
            const tries = readFileSync(join(folder, "asked"), "utf8").trim().split("\n").length;
            return { status, stdout, stderr, tries };
        }

        function run(asks: boolean, password: string, read = "IFS= read -r answer") {
            const check = asks ? `${read}; [ "$answer" = 'right  horse\\' ] || { echo refused >&2; exit 1; }` : ":";
            return runWith(withPassword, `${password}\n${password}\n\narchive\n\n#file\n`, check);
        }

        it("passes stdin unchanged to the step without a password", () => {
            const outcome = runWith({ how: "passwordless" }, "archive\n\n#file\n", ":");
            assert.deepEqual(outcome, { status: 0, stdout: "archive\n\n#file\n", stderr: "", tries: 2 });
        });

        // Source: sudo 1.9.13 with log_input. It reads all of stdin, also if the command does not, and passes it on in a pipe.
        for (const elevation of [{ how: "passwordless" }, withPassword] as Elevation[]) {
            it(`gives no input to a sudo that logs it (${elevation.how})`, async () => {
                const input = await plainOf(stdinFor("PRIVATE KEY\n", elevation));
                const check = elevation.how === "password" ? "read -r answer" : ":";
                const { status, stdout, stderr } = runWith(elevation, input, check, `tee ${folder}/log | "$@"`);
                assert.deepEqual([status, stdout, readFileSync(join(folder, "log"), "utf8")], [1, "", ""]);
                assert.match(stderr, /^sudo logs its input, .* log_input and log_stdin for ops in sudoers\n$/);
            });
        }

        for (const asks of [true, false]) {
            it(`passes stdin unchanged to the step if sudo ${asks ? "asks" : "does not ask"}`, () => {
                const outcome = run(asks, "right  horse\\");
                assert.deepEqual(outcome, { status: 0, stdout: "archive\n\n#file\n", stderr: "", tries: 3 });
            });
        }

        // Source: sudo-rs 0.2.5, which test/cluster/sudoRs.test.ts runs. Rust's buffer for stdin has 8 KiB.
        it("passes stdin unchanged to the step if sudo reads ahead", () => {
            const outcome = run(
                true,
                "right  horse\\",
                "answer=$(sleep 0.1; dd bs=8192 count=1 status=none | sed -n 1p)",
            );
            assert.deepEqual(outcome, { status: 0, stdout: "archive\n\n#file\n", stderr: "", tries: 3 });
        });

        it("tries a wrong password only once", () => {
            assert.deepEqual(run(true, "wrong"), { status: 1, stdout: "", stderr: "refused\n", tries: 1 });
        });
    });
});
