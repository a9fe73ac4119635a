import { strict as assert } from "node:assert";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, mkdtempSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Lab } from "../../../lab/lab";
import { HostTrace } from "../../faults/hostTrace";

describe("trace of a host", () => {
    it("ends while a step that has outlived its run still writes to it", async () => {
        const root = mkdtempSync(join(tmpdir(), "kubeadm-ha-trace-"));
        const watched = join(root, "run/kubeadm-ha-faults/1");
        const trace = new HostTrace({} as Lab, "m1");
        Object.assign(trace, { init: () => process.pid, path: (file: string) => join(root, file) });
        const step = spawn("bash", ["-c", 'echo; while :; do echo point >>"$0/trace"; done 2>/dev/null', watched]);
        try {
            await once(step.stdout, "data");
            for (let run = 0; run < 500; run++) {
                mkdirSync(watched, { recursive: true });
                trace.end();
                assert.deepEqual(readdirSync(join(root, "run")), []);
            }
        } finally {
            step.kill();
            await once(step, "exit");
            rmSync(root, { recursive: true });
        }
    }).timeout(60_000);
});
