import { strict as assert } from "node:assert";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type Outcome, outcomeOf } from "../../../lab/run";

// The files in recordings/ are unedited output of real runs of `pulumi up` without a terminal. create.txt is from
// lab hosts, and failedJoin.txt from a test with stand-in hosts.
describe("npm start without a terminal", () => {
    let state: string;
    let log: string;

    beforeEach(() => {
        state = mkdtempSync(join(tmpdir(), "start-"));
        log = join(state, "start.log");
    });
    afterEach(() => rmSync(state, { recursive: true }));

    /** @param up shell script that stands for `pulumi up` */
    function start(up: string): Promise<Outcome> {
        return outcomeOf(process.execPath, ["--require", "tsx/cjs", join(__dirname, "replayedStart.ts"), state, up]);
    }

    it("prints the cluster's phases, and leaves Pulumi's events to the log", async () => {
        const { status, stdout } = await start("cat create.txt");
        assert.equal(status, 0);
        const lines = stdout.split(/^== Cluster.*\n/m)[1].split("\n");
        const phases = [
            `Pulumi's full output is in ${log}`,
            "Kubernetes 1.37.2 at 10.77.1.10:6443, with 3 masters and 2 workers. m1 runs kubeadm init. m2, m3, w1, w2 join.",
            "load balancers 0 of 1, masters 0 of 3, workers 0 of 2",
            "m1: is prepared for Kubernetes 1.37.2",
            "m1: the cluster is initialized",
            "w1: is a worker of the cluster",
            "m3: is a master of the cluster",
            "load balancers 0 of 1, masters 3 of 3, workers 2 of 2",
            "Diagnostics:",
            "    + 97 created",
        ];
        assert.deepEqual(
            lines.filter((line) => phases.includes(line)),
            phases,
        );
        assert.doesNotMatch(stdout, /creating|@ updating|certificatesEnd/);
        assert.ok(lines.length < 50, stdout);
        assert.equal(readFileSync(log, "utf8"), readFileSync(join(__dirname, "recordings/create.txt"), "utf8"));
    });

    it("shows an error once when it happens, then all diagnostics and the log's path", async () => {
        const { status, stdout, stderr } = await start("cat failedJoin.txt; exit 1");
        assert.equal(status, 1);
        assert.equal(stdout.match(/^prod-w2-join: error: Process exited with status 1/gm)?.length, 1);
        const [diagnostics] = /^Diagnostics:.*(?=^Outputs:)/ms.exec(readFileSync(log, "utf8")) as string[];
        assert.ok(stdout.includes(diagnostics), stdout);
        assert.ok(stderr.includes(`pulumi up failed; see its messages above, and ${log}. Fix`), stderr);
    });

    it("does not take a line of the diagnostics for an event", async () => {
        const line = "    2026-12-31T21:48:09 etcd does not answer";
        const { stdout } = await start(`sed '/^    error: update failed/a\\${line}' failedJoin.txt; exit 1`);
        assert.ok(stdout.includes(`\n${line}\n`), stdout);
    });

    it("shows and logs what is no event, also after the outputs and without a line end", async () => {
        const { stdout, stderr } = await start("sed '/^Resources:/,$d' create.txt; printf last; printf broken >&2");
        assert.match(stdout, /^last$/m);
        assert.match(stderr, /^broken$/m);
        assert.match(readFileSync(log, "utf8"), /^broken$/m);
    });

    it("keeps reading after Ctrl-C, so that Pulumi can end its steps", async () => {
        const { status, stdout } = await start("kill -INT $PPID; sleep 0.2; cat failedJoin.txt; exit 1");
        assert.equal(status, 1);
        assert.match(stdout, /^Diagnostics:$/m);
    });

    it("passes SIGTERM on", async () => {
        const waiting = "kill $PPID; while kill -0 $PPID; do sleep 0.1; done";
        const { status, stdout } = await start(`trap 'echo cancelled; exit 1' TERM; ${waiting}`);
        assert.equal(status, 1);
        assert.match(stdout, /^cancelled$/m);
    });
});
