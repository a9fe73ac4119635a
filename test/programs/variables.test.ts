import { strict as assert } from "node:assert";
import { spawnSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { basename, join } from "node:path";
import { allScripts } from "../../components/ssh/hostScripts";
import { projectFolder } from "../../toolchain/projectState";

describe("host scripts", function () {
    this.timeout(120_000);

    it("assign every variable that they read, and read every variable that they assign", () => {
        const scripts = allScripts().map((name) => {
            const text = readFileSync(join(projectFolder, "hosts", name), "utf8").replace(
                /^( *)(\. "\$STEP_LIB|\[\[ -v lib_|readonly lib_).*$/gm,
                "$1:",
            );
            return name.startsWith("lib/")
                ? text
                : `${basename(name, ".sh").replaceAll("-", "_")}_step() {\n${text}\n}\n`;
        });
        const { stdout } = spawnSync(
            "shellcheck",
            ["--norc", "--shell=bash", "--format=gcc", "--include=SC2034,SC2154", "-"],
            { input: scripts.join("\n"), encoding: "utf8" },
        );
        assert.equal(stdout, "");
    });
});
