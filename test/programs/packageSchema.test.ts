import { strict as assert } from "node:assert";
import { spawnSync } from "node:child_process";
import { join } from "node:path";
import { pulumiEnvironment } from "../../toolchain/locate";
import { projectFolder } from "../../toolchain/projectState";

describe("schema of the Pulumi package", () => {
    const file = join(projectFolder, "package", "schema.json");

    it("is accepted by Pulumi", () => {
        const { status, stderr } = spawnSync("pulumi", ["schema", "check", file], {
            env: pulumiEnvironment(),
            encoding: "utf8",
        });
        assert.equal(status, 0, stderr);
    });
});
