import { strict as assert } from "node:assert";
import { execFile } from "node:child_process";
import { mkdtempSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { scripts } from "../../package.json";
import { commandOnPath } from "../../toolchain/commandOnPath";
import { projectFolder } from "../../toolchain/projectState";

describe("npm scripts", () => {
    const isHook = (name: string): boolean => ["prepare", "prepack"].includes(name);
    let cache: string;
    before(() => {
        cache = mkdtempSync(join(tmpdir(), "scripts-"));
    });
    after(() => rmSync(cache, { recursive: true }));

    /** Runs a script as npm does, but with an empty cache and no programs on the PATH, so that work would fail. */
    const run = (script: string, args: string) =>
        promisify(execFile)(
            "/bin/sh",
            [
                "-c",
                `${script.replace("sh toolchain/run.sh ", '"$NODE" --require=tsx/cjs ').replace(/^bash /, '"$SHELL" ')} ${args}`,
            ],
            {
                cwd: projectFolder,
                env: {
                    PATH: cache,
                    NODE: process.execPath,
                    SHELL: commandOnPath("bash"),
                    KUBEADM_HA_CACHE: cache,
                    TMPDIR: tmpdir(),
                },
                timeout: 50_000,
            },
        );

    for (const [name, script] of Object.entries(scripts).filter(([name]) => !isHook(name))) {
        // commander has -h wherever it has --help, and each run takes most of a second.
        const flags = ["pulumi", "kubectl", "format"].includes(name) ? ["--help", "-h"] : ["--help"];
        it(`${name} answers ${flags.join(" and ")}, and starts no work`, async () => {
            for (const { stdout, stderr } of await Promise.all(flags.map((flag) => run(script, flag)))) {
                assert.match(stdout, /^Usage: npm /);
                assert.equal(stderr, "");
            }
            assert.deepEqual(readdirSync(cache), []);
        });
    }
});
