import { strict as assert } from "node:assert";
import { spawnSync } from "node:child_process";
import { projectFolder } from "../../../toolchain/projectState";

/** Logs through a second copy of the SDK, as @pulumi/pulumi 3.150.0 does in runtime/resource.js. */
function outputWith(log) {
    const script = `
        const exports = ${log};
        require.cache["/project/node_modules/@pulumi/pulumi/log/index.js"] = { exports };
        require("./components/pulumi/debugLog").keepSecretsOutOfDebugLog();
        exports.debug("RegisterResource RPC finished: resource:ca-key; err: null, resp: PRIVATE KEY");`;
    const args = ["--require=./package/loadTypeScript.js", "--eval", script];
    const { status, stderr } = spawnSync(process.execPath, args, { cwd: projectFolder, encoding: "utf8" });
    assert.equal(status, 0, stderr);
    return stderr;
}

describe("another version of Pulumi's SDK in the user's project", () => {
    it("logs no outputs", () =>
        assert.match(outputWith("{ debug: console.error }"), /^RegisterResource .*resp: \(left out/));

    it("is warned of first if its log cannot be filtered", () =>
        assert.match(
            outputWith("{ get debug() { return console.error; } }"),
            /^warning: .*--debug.* \/project\/node_modules\/@pulumi\/pulumi\b/,
        ));
});
