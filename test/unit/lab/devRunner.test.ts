import { strict as assert } from "node:assert";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { brotliDecompressSync } from "node:zlib";
import { keepPluginRunner } from "../../../lab/devRunner";

describe("runner of the lab's stack", () => {
    let folder: string;
    before(() => {
        folder = mkdtempSync(join(tmpdir(), "dev-runner-"));
    });
    after(() => rmSync(folder, { recursive: true }));

    for (const [release, runner] of Object.entries({ none: "command", "0.2.0": "command", "05c9130": "plugin" })) {
        it(`is ${runner} with this state: ${release}`, () => {
            const [stack, state] = [join(folder, "stack"), join(folder, release)];
            writeFileSync(stack, "cluster:\n  runner: command\n");
            if (release !== "none") {
                writeFileSync(
                    state,
                    brotliDecompressSync(readFileSync(join(__dirname, `../../fixtures/${release}.json.br`))),
                );
            }
            assert.deepEqual(
                [keepPluginRunner(stack, state), keepPluginRunner(stack, state)],
                [runner === "plugin", false],
            );
            assert.equal(readFileSync(stack, "utf8"), `cluster:\n  runner: ${runner}\n`);
        });
    }
});
