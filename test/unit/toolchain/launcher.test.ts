import { strict as assert } from "node:assert";
import { type SpawnSyncReturns, spawnSync } from "node:child_process";
import { cpSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { projectFolder } from "../../../toolchain/projectState";

describe("launcher of the npm scripts, in a new clone", () => {
    let clone: string;
    beforeEach(() => {
        clone = mkdtempSync(join(tmpdir(), "launcher-"));
        for (const file of ["run.sh", "install.mjs"]) {
            cpSync(join(projectFolder, "toolchain", file), join(clone, "toolchain", file));
        }
        writeFileSync(join(clone, "package-lock.json"), "{}");
        program("bin/npm", "echo installed; mkdir -p node_modules/.bin; cp tsx node_modules/.bin");
        program("tsx", 'printf "[%s]" "$@"; cat; exit 3');
    });
    afterEach(() => rmSync(clone, { recursive: true }));

    function program(path: string, script: string): void {
        mkdirSync(dirname(join(clone, path)), { recursive: true });
        writeFileSync(join(clone, path), `#!/bin/sh\n${script}\n`, { mode: 0o755 });
    }

    /** As with npm, the PATH begins with node_modules/.bin, also if that does not exist yet. */
    function launch(args: string[], input?: string): SpawnSyncReturns<string> {
        const folders = [join(clone, "node_modules/.bin"), join(clone, "bin"), dirname(process.execPath)];
        const env = { PATH: [...folders, process.env.PATH].join(":") };
        return spawnSync("sh", ["toolchain/run.sh", ...args], { cwd: clone, env, input, encoding: "utf8" });
    }

    it("installs once, and leaves the arguments, stdin, stdout and the exit status to the command", () => {
        for (const messages of [/installed/, /^$/]) {
            const { status, stdout, stderr } = launch(["main.ts", "two words", "", "*"], "input");
            assert.deepEqual({ status, stdout }, { status: 3, stdout: "[main.ts][two words][][*]input" });
            assert.match(stderr, messages);
        }
    });

    it("becomes the command, which therefore gets its signals", () => {
        program("tsx", "echo $$");
        const { pid, stdout } = launch(["main.ts"]);
        assert.equal(Number(stdout), pid);
    });

    it("does not run the command if the installation fails", () => {
        program("bin/npm", "mkdir -p node_modules/.bin; cp tsx node_modules/.bin; exit 7");
        const { status, stdout, stderr } = launch(["main.ts"]);
        assert.deepEqual({ status, stdout }, { status: 1, stdout: "" });
        assert.match(stderr, /npm ci failed/);
    });

    it("runs the command on the project's own Node.js if the machine's is too old", () => {
        writeFileSync(join(clone, "old.cjs"), 'Object.defineProperty(process.versions, "node", { value: "20.0.0" });');
        program("bin/node", `exec "${process.execPath}" --require ./old.cjs "$@"`);
        program(`toolchain/node/node_modules/node-${process.platform}-${process.arch}/bin/node`, "echo own");
        writeFileSync(join(clone, "tsx"), "#!/usr/bin/env node\n");
        assert.equal(launch(["main.ts"]).stdout, "own\n");
    });
});
