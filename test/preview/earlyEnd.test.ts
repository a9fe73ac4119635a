import { strict as assert } from "node:assert";
import { spawnSync } from "node:child_process";
import { copyFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Run, TestStack } from "../support/engine/stack";
import { StandInCluster } from "../support/engine/standInCluster";

describe("a program that ends before its cluster is complete", function () {
    this.timeout(300_000);

    let cluster: StandInCluster;
    let firstPreview: Run;
    let state: string;
    let resources: string[];

    before(async () => {
        cluster = await StandInCluster.start("early");
        const { folder } = cluster.stack;
        copyFileSync(join(__dirname, "../support/engine/stallingProgram.js"), join(folder, "index.js"));
        writeFileSync(join(folder, "cluster.json"), JSON.stringify(cluster.config({ runner: "command" }, ["m1"])));
        cluster.stack.variables.MISTAKE = "address";
        firstPreview = cluster.stack.pulumi(["preview"]);
        cluster.stack.variables.MISTAKE = undefined;
        cluster.stack.upOrThrow();
        state = cluster.stack.export();
        resources = urnsIn(cluster.stack);
    });
    after(() => cluster?.remove());

    const waitsForAddress = /the cluster prod was still waiting for workers\[0\]\.host\./;

    for (const [mistake, title, message] of [
        ["cycle", "a worker's machine needs the cluster's endpoint", waitsForAddress],
        ["key", "the constructor's key never resolves", /prod was still waiting for sshPrivateKey\./],
        ["exit", "it calls process.exit(0)", waitsForAddress],
        ["beforeCluster", "it stalls before it gets to the cluster", /its function was still waiting/],
        ["caught", "it catches the cluster's error", /the cluster prod was not complete/],
        ["secondCluster", "the second cluster stalls", /while the cluster second was still waiting for workers/],
    ] as const) {
        it(`fails and deletes nothing if ${title}`, () => assertStopped(mistake, () => cluster.stack.up(), message));
    }

    it("only warns in the preview of a new stack, where a promise may wait for an unknown value", () => {
        assert.match(firstPreview.output, /warning: .*waiting for workers\[0\]\.host\. So this preview is incomplete/);
        assert.equal(firstPreview.status, 0, firstPreview.output);
    });

    it("fails in a preview, which would guard no disk", () =>
        assertStopped(
            "address",
            () => cluster.stack.pulumi(["preview"]),
            /workers\[0\]\.host.*pass the Output itself/,
        ));

    it("fails inline and deletes nothing if it does not await the cluster", () =>
        assertStopped("notAwaited", upInline, waitsForAddress));

    // The last one, because the engine outlives the process, and holds the stack's lock.
    it("fails inline and deletes nothing if it calls process.exit(0)", () =>
        assertStopped("exit", upInline, waitsForAddress));

    function upInline(): Run {
        const { stack } = cluster;
        const env = { ...stack.environment(), INLINE: stack.name };
        const run = spawnSync(process.execPath, ["index.js"], { cwd: stack.folder, env, encoding: "utf8" });
        return { status: run.status ?? 1, output: run.stdout + run.stderr };
    }

    function assertStopped(mistake: string, up: () => Run, message: RegExp): void {
        const { hosts, stack } = cluster;
        const commands = hosts.commands();
        stack.variables.MISTAKE = mistake;
        const { status, output } = up();
        const remaining = urnsIn(stack);
        if (remaining.length < resources.length) {
            stack.import(state); // for the next test
        }
        assert.deepEqual(hosts.commands(), commands);
        assert.deepEqual(remaining, resources);
        assert.match(output, message);
        assert.notEqual(status, 0);
    }
});

/** Those of the cluster. */
function urnsIn(stack: TestStack): string[] {
    const urns: string[] = JSON.parse(stack.stateFile()).checkpoint.latest.resources.map(({ urn }) => urn);
    return urns.filter((urn) => urn.includes("::prod")).sort();
}
