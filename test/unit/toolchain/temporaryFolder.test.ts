import { strict as assert } from "node:assert";
import { spawnSync } from "node:child_process";
import { existsSync, mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { temporaryVariables, withTemporaryFolder } from "../../../toolchain/temporaryFolder";

describe("temporary folder", () => {
    let parent: string;
    beforeEach(() => {
        parent = mkdtempSync(join(tmpdir(), "temporary-folder-"));
    });
    afterEach(() => rmSync(parent, { recursive: true }));

    it("is deleted after success and after failure", async () => {
        const work = async (folder: string) => {
            writeFileSync(join(folder, "kubeconfig"), "");
            throw new Error("failed");
        };
        await assert.rejects(withTemporaryFolder(work, parent), /failed/);
        assert.deepEqual(readdirSync(parent), []);
    });

    it("is deleted after its process was killed, while others are kept", async () => {
        const gone = spawnSync("true").pid;
        const [left, used, other] = [
            `kubeadm-ha-run-${gone}-abc`,
            `kubeadm-ha-run-${process.ppid}-abc`,
            `other-${gone}-abc`,
        ].map((name) => join(parent, name));
        for (const folder of [left, used, other]) {
            mkdirSync(folder);
        }
        await withTemporaryFolder(async () => {}, parent);
        assert.deepEqual([left, used, other].map(existsSync), [false, true, true]);
    });

    it("can leave what tsx has compiled for the next run", async () => {
        await withTemporaryFolder(async (folder) => {
            const script = `require("./toolchain/duration"), os.tmpdir()`;
            const args = ["--require=./package/loadTypeScript.js", "--print", script];
            assert.equal(
                `${spawnSync(process.execPath, args, { env: temporaryVariables(folder) }).stdout}`.trim(),
                folder,
            );
        }, parent);
        const [cache, ...others] = readdirSync(parent);
        assert.deepEqual([readdirSync(join(parent, cache)).length > 0, others], [true, []]);
    });
});
