import { strict as assert } from "node:assert";
import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { findOrphans, orphansOf, startedFor } from "../../../cli/stack/orphans";

describe("leftover processes of a killed engine", () => {
    const program = "/usr/bin/node /p/node_modules/@pulumi/pulumi/cmd/run --engine 127.0.0.1:4000 /p";

    it("are its plugins, language host and program, whatever their parent process", () => {
        const table = `
    1     0 /sbin/init
  300     1 /lib/systemd/systemd --user
  401     1 /c/bin/pulumi-resource-command 127.0.0.1:4000
  402   300 /c/bin/pulumi-language-nodejs 127.0.0.1:4000
  403   402 ${program}
  404   999 pulumi-resource-tls 127.0.0.1:4000`;
        assert.deepEqual(orphansOf(table), [401, 402, 403, 404]);
    });

    it("do not include those of a running engine or debugger, or unrelated commands", () => {
        const table = `
    1     0 /sbin/init
  400     1 /c/bin/pulumi up
  401   400 /c/bin/pulumi-resource-command 127.0.0.1:4000
  402   400 /c/bin/pulumi-language-nodejs 127.0.0.1:4000
  403   402 ${program}
  500     1 dlv exec
  501   500 /c/bin/pulumi-resource-tls 127.0.0.1:4001
  502     1 tail -f pulumi.log`;
        assert.deepEqual(orphansOf(table), []);
    });

    it("are only those of engines that we have started for this project", async () => {
        const folder = `/projects/${process.pid}`;
        const script = "(exec -a pulumi-resource-test sleep 30) >/dev/null 2>&1 & echo $!";
        const pids = [folder, `${folder}/other`, undefined].map((mark) =>
            Number(execFileSync("bash", ["--norc", "-c", script], { env: { ...process.env, [startedFor]: mark } })),
        );
        try {
            while (!pids.every((pid) => readFileSync(`/proc/${pid}/cmdline`, "utf8").startsWith("pulumi-"))) {
                await sleep(10);
            }
            // Whether the first one counts as an orphan depends on which process adopts it here. test/plan kills a real engine.
            assert.deepEqual(
                findOrphans(folder).filter((pid) => pid !== pids[0]),
                [],
            );
        } finally {
            for (const pid of pids) {
                process.kill(pid);
            }
        }
    });
});
