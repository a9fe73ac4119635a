import { strict as assert } from "node:assert";
import { execFileSync } from "node:child_process";
import { cpSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { projectFolder } from "../../../toolchain/projectState";
import { git } from "../../support/git";

/** Prints what the scripts of hosts/ and of the upgrade's gates become. */
const program = `
const { runtime } = require("@pulumi/pulumi");
const { allScripts, hostScripts, loadBalancerScripts, workerScripts } = require("./components/ssh/hostScripts");
const { UpgradeGates } = require("./components/nodes/upgradeGates");
const newResource = ({ inputs }) => (console.log("gate", JSON.stringify(inputs.create)), { id: "", state: {} });
(async () => {
    for (const names of [allScripts(), loadBalancerScripts(), workerScripts("apt")]) {
        console.log(names.length, require("node:crypto").hash("sha256", await hostScripts(names)));
    }
    await runtime.setMocks({ newResource, call: () => ({}) });
    new UpgradeGates("prod", { upgrade: { before: "true" } }, "", {}).before([]);
})();`;

describe("a copy of the project whose lines end with CR and LF", () => {
    it("gives the same scripts as one with LF", () => {
        const copy = mkdtempSync(join(tmpdir(), "carriage-returns-"));
        const scriptsIn = (cwd: string) =>
            execFileSync(process.execPath, ["--require", "tsx/cjs", "--eval", program], { cwd, encoding: "utf8" });
        try {
            for (const path of ["components", "config", "hosts", "tsconfig.json"]) {
                cpSync(join(projectFolder, path), join(copy, path), { recursive: true });
            }
            for (const path of git("ls-files", "components", "hosts").split("\n")) {
                writeFileSync(join(copy, path), readFileSync(join(copy, path), "utf8").replaceAll("\n", "\r\n"));
            }
            symlinkSync(join(projectFolder, "node_modules"), join(copy, "node_modules"));
            const wanted = scriptsIn(projectFolder);
            assert.match(wanted, /^gate ".*GATE/m);
            assert.equal(scriptsIn(copy), wanted);
        } finally {
            rmSync(copy, { recursive: true });
        }
    });
});
