import { strict as assert } from "node:assert";
import { type ChildProcess, execFileSync } from "node:child_process";
import { once } from "node:events";
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { endOrphans } from "../../cli/stack/orphans";
import { StandInCluster } from "../support/engine/standInCluster";

describe("recovery from a killed engine", function () {
    this.timeout(120_000);
    this.bail(true);

    let cluster: StandInCluster;
    let engine: ChildProcess;
    before(async () => {
        cluster = await StandInCluster.start("killed", ".");
        cluster.stack.variables.PULUMI_SKIP_CHECKPOINTS = "false";
        cluster.configure(cluster.config({}, ["m1"], []));
        cluster.hosts.freeze();
        await new Promise<void>((resolve) => {
            engine = cluster.stack.startUp((words) => words.includes("killed-m1-host creating") && resolve());
        });
    });
    after(() => {
        engine?.kill("SIGKILL");
        cluster?.hosts.thaw();
        cluster?.remove();
    });

    it("locks the stack while the engine runs", () => {
        assert.match(cluster.stack.upAgain().output, /^error: the stack is currently locked by 1 lock/);
    });

    it("ends its plugin for steps, if it is killed", async () => {
        const search = ["-P", String(engine.pid), "-f", "package/plugin.ts"];
        const plugin = execFileSync("pgrep", search, { encoding: "utf8" }).trim();
        engine.kill("SIGKILL");
        await once(engine, "exit");
        while (existsSync(`/proc/${plugin}`)) {
            await sleep(100);
        }
    });

    it("ends leftover plugins with 'npm run pulumi', and keeps the lock of another machine", () => {
        const [file] = cluster.stack.stateFiles().filter((name) => /\/locks\/.*\.json$/.test(name));
        const lock = readFileSync(file, "utf8");
        writeFileSync(file, JSON.stringify({ ...JSON.parse(lock), hostname: "elsewhere.example.com" }));
        const { output } = cluster.stack.upAgain();
        assert.match(output, /^Ended plugins or programs that a killed engine had left running \(process/);
        assert.match(output, /^error: the stack is currently locked by 1 lock/m);
        assert.deepEqual(endOrphans(cluster.stack.programFolder), []);
        writeFileSync(file, lock);
    });

    it("finishes the run with 'npm run pulumi -- up', and leaves no pending operations", () => {
        cluster.hosts.thaw();
        const { status, output } = cluster.stack.upAgain();
        assert.equal(status, 0, output);
        assert.match(output, /^Removed the lock on stack killed: its engine no longer runs \(process \d+, since 20/);
        assert.match(output, /^The last run was interrupted while it created .*killed-m1-host/m);
        assert.doesNotMatch(output, /pending operation/);
        assert.doesNotMatch(cluster.stack.export(), /pending_operations/);
        assert.deepEqual(cluster.stack.plan(), []);
    });
});
