import { strict as assert } from "node:assert";
import { execFileSync } from "node:child_process";
import { cpSync, existsSync, mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { projectFolder } from "../../../toolchain/projectState";

describe("installation of the npm packages", () => {
    it("keeps the project's own Node.js if package-lock.json changes", () => {
        const folder = mkdtempSync(join(tmpdir(), "install-"));
        const link = join(folder, "node_modules/.bin/node");
        const own = join(folder, `toolchain/node/node_modules/node-${process.platform}-${process.arch}/bin/node`);
        try {
            for (const path of [own, link]) {
                mkdirSync(dirname(path), { recursive: true });
                symlinkSync(process.execPath, path);
            }
            cpSync(join(projectFolder, "toolchain/install.mjs"), join(folder, "toolchain/install.mjs"));
            writeFileSync(join(folder, "package-lock.json"), "{}");
            // npm-ci(1): it removes node_modules before it installs.
            writeFileSync(join(folder, "npm"), "#!/bin/sh\nrm node_modules/.bin/*\n", { mode: 0o755 });
            const env = { PATH: `${folder}:${process.env.PATH}` };
            execFileSync(link, ["toolchain/install.mjs"], { cwd: folder, env, stdio: "pipe" });
            assert.ok(existsSync(link));
        } finally {
            rmSync(folder, { recursive: true });
        }
    });
});
