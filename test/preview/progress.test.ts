import { strict as assert } from "node:assert";
import { StandInCluster } from "../support/engine/standInCluster";
import { upInTerminal } from "../support/engine/terminal";

describe("`pulumi up` in a terminal of 120 x 40 @long", function () {
    this.timeout(300_000);

    let cluster: StandInCluster;
    before(async () => {
        cluster = await StandInCluster.start("prod", ".");
        cluster.configure(cluster.config({}, ["m1"], ["w1"]));
        // A phase shows only if it lasts a moment.
        cluster.hosts.runWith(
            "cat >/dev/null; ! echo $SSH_ORIGINAL_COMMAND | grep -qE '/step (prepare|found|join)' || sleep 1",
        );
    });
    after(() => cluster?.remove());

    it("shows the phase and its counts in every frame, from the first step to the end", async () => {
        const frames: string[][] = [];
        const { status, output } = await upInTerminal(cluster.stack, (screen) => frames.push(screen));
        assert.equal(status, 0, output);

        const first = frames.findIndex((screen) => screen.some((line) => /:(HostStep|Command) /.test(line)));
        const shown = frames.slice(first).map((screen) => {
            const last = screen.findLast((line) => line.trim() !== "" && !/ more *$/.test(line)) ?? "";
            const [, phase] = /─ prod: ([a-z -]+(?= \d+\/\d+)|check the cluster)/.exec(last) ?? [];
            assert.ok(phase, `The last row names no phase:\n${screen.join("\n")}`);
            return phase;
        });
        const expected = ["prepare hosts", "run kubeadm init", "join masters", "check the cluster"];
        assert.deepEqual(
            [...new Set(shown)].filter((phase) => expected.includes(phase)),
            expected,
        );
        assert.ok(
            frames.some((screen) => screen.some((line) => line.includes("⬆ more"))),
            "The table fits on the screen.",
        );
        assert.doesNotMatch(cluster.stack.export(), /prepare hosts/);
    });
});
