import { strict as assert } from "node:assert";
import { spawn } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { shortPauses } from "../support/engine/shortPauses";
import { StandInCluster } from "../support/engine/standInCluster";
import { longIf } from "../support/long";
import { freePort, portAnswers } from "../support/port";

/** Passes connections to w2 on from one port to another. Without it, w2 is off. */
const relay = `
const net = require("node:net");
const [from, to] = process.argv.slice(1).map(Number);
net.createServer((client) => {
    require("node:stream").pipeline(client, net.connect(to, "127.0.0.22"), client, () => {});
}).listen(from, "127.0.0.22");
`;

for (const runner of ["command", "plugin"] as const) {
    describe(`a run with a worker that does not answer (runner: ${runner})${longIf(runner === "plugin")}`, function () {
        this.timeout(300_000);
        this.bail(true);

        const setting = { kubeadm: { kubeletConfiguration: { maxPods: 200 } } };
        let cluster: StandInCluster;
        let closed: number;
        const configure = (changes = {}, ofW2 = {}, names = ["w1", "w2"]) => {
            const config = cluster.config({ runner, ...changes }, ["m1"], names);
            const workers = config.workers.map((one) => (one.name === "w2" ? { ...one, ...ofW2 } : one));
            cluster.configure({ ...config, workers });
        };
        const steps = () => ["10", "11", "21", "22"].flatMap((address) => cluster.hosts.stepsOn(`127.0.0.${address}`));
        const upWithoutSteps = (...options) => {
            const before = steps();
            const run = cluster.stack.up(...options);
            assert.deepEqual(steps(), before);
            return run;
        };

        before(async () => {
            cluster = await StandInCluster.start("look");
            writeFileSync(
                join(cluster.stack.folder, "index.js"),
                `${shortPauses}module.exports = require("kubeadm-ha/program");`,
            );
            closed = await freePort("127.0.0.22");
            const power = spawn(process.execPath, ["--eval", relay, `${closed}`, `${cluster.hosts.port}`]);
            try {
                await portAnswers(closed, "127.0.0.22", () => "the relay has not started");
                configure({}, { ssh: { port: closed } });
                cluster.stack.upOrThrow();
            } finally {
                power.kill();
            }
        });
        after(() => cluster?.remove());

        it("changes no host, and names the worker and the ways out", () => {
            configure(setting, { ssh: { port: closed } });
            const { status, output } = upWithoutSteps();
            assert.notEqual(status, 0);
            assert.match(output, /No host was changed, because this run cannot reach w2/);
            assert.match(output, /waits for w2 .*w2 does not answer.*'paused: true'.*'lost: true'/s);
        });

        it("goes on without it if the user excludes it", () => {
            cluster.stack.upOrThrow("--exclude", "**-w2-**");
            assert.equal(cluster.hosts.stepsOn("127.0.0.21").at(-1), "maintain");
        });

        if (runner === "command") {
            it("goes on if the user excludes each step that would run there, and otherwise names the others", () => {
                configure({ ...setting, proxy: { http: "http://127.0.0.1:3128" } }, { ssh: { port: closed } });
                const options = ["--exclude", "**::look-w2-node"];
                assert.match(upWithoutSteps(...options).output, /cannot reach w2.*patterns: '\*\*::look-w2-host'\./s);

                const before = cluster.hosts.stepsOn("127.0.0.21").length;
                cluster.stack.upOrThrow(...options, "--exclude", "**::look-w2-host");
                assert.ok(cluster.hosts.stepsOn("127.0.0.21").slice(before).includes("maintain"));
            });
        }
    });
}
