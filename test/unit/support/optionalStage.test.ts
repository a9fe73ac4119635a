import { strict as assert } from "node:assert";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { optionalInCi } from "../../optionalStage";

describe("a stage that is optional in CI", () => {
    const { env } = process;
    beforeEach(() => {
        process.env = { ...env, KUBEADM_HA_CACHE: mkdtempSync(join(tmpdir(), "optional-")) };
    });
    afterEach(() => {
        rmSync(process.env.KUBEADM_HA_CACHE, { recursive: true });
        process.env = env;
    });

    async function runs({ failed = 0, files = ["index.ts"], deadline = "Infinity" } = {}) {
        process.env.TESTS_DEADLINE = deadline;
        const stage = { title: "example", run: async () => ({ passed: 1, failed, skipped: 0 }) };
        return (await optionalInCi(stage, files).run()).skipped === 0;
    }

    it("runs until it has passed, and again with other files", async () => {
        assert.deepEqual([await runs({ failed: 1 }), await runs(), await runs()], [true, true, false]);
        assert.ok(await runs({ files: ["package.json"] }));
    });

    it("runs again if the deadline has cut it short", async () => {
        assert.ok((await runs({ deadline: "1" })) && (await runs()));
    });

    it("is never skipped outside CI", async () => {
        assert.ok((await runs()) && (await runs({ deadline: "" })));
    });
});
