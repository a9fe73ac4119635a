import { strict as assert } from "node:assert";
import { spawnSync } from "node:child_process";
import { mkdtempSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { projectFolder } from "../../../toolchain/projectState";

describe("npm start", () => {
    /** Runs it as if without root, and checks that it downloads and builds nothing. */
    function start(...args: string[]) {
        const cache = mkdtempSync(join(tmpdir(), "cache-"));
        const script = 'process.getuid = () => 1000; require("./lab/start.ts")';
        const run = spawnSync(process.execPath, ["--require", "tsx/cjs", "--eval", script, "--", ...args], {
            cwd: projectFolder,
            env: { ...process.env, KUBEADM_HA_CACHE: cache, npm_lifecycle_event: "start" },
            encoding: "utf8",
            timeout: 50_000,
        });
        const made = readdirSync(cache);
        rmSync(cache, { recursive: true });
        assert.deepEqual(made, []);
        return run;
    }

    it("prints help", () => {
        const { status, stdout } = start("--help");
        assert.equal(status, 0);
        assert.match(stdout, /^Usage: npm start/);
    });

    it("checks the machine before it builds anything", () => {
        const { status, stderr } = start();
        assert.equal(status, 1);
        assert.match(stderr, /This machine cannot run the lab:\n {2}- A lab needs root/);
        assert.match(stderr, /Run: sudo env "PATH=\$PATH" npm start\n[\s\S]*'npm run preview'/);
    });

    it("finds root's programs with the PATH of a user", () => {
        const script =
            'process.getuid = () => 0; require("./toolchain/runMain").runMain(async () => console.log(process.env.PATH))';
        const options = { cwd: projectFolder, env: { PATH: "/usr/bin" }, encoding: "utf8" };
        const { stdout } = spawnSync(process.execPath, ["--require=tsx/cjs", "--eval", script], options);
        assert.match(stdout, /^\/usr\/bin:.*\/usr\/sbin/);
    });
});
