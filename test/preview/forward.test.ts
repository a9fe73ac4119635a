import { strict as assert } from "node:assert";
import { judgePlan } from "../../cli/checkPlan/judgement";
import { StandInCluster } from "../support/engine/standInCluster";
import { longIf } from "../support/long";

for (const runner of ["command", "plugin"] as const) {
    describe(`forward, with runner: ${runner}${longIf(runner === "plugin")}`, function () {
        this.timeout(300_000);

        let cluster: StandInCluster;
        before(async () => {
            cluster = await StandInCluster.start("forward");
        });
        after(() => cluster?.remove());

        function configure(changes = {}): void {
            const forward = [{ port: 80, nodePort: 30080 }];
            cluster.configure(cluster.config({ runner, forward, ...changes }, ["m1"]));
        }

        it("has its ports in the plan", () => {
            configure();
            assert.match(judgePlan(cluster.stack.planFile(), {}).words, /^lb is set up; opens port 80\.$/m);
        });

        if (runner === "command") {
            it("puts a backend on standby for its upgrade", () => {
                configure();
                cluster.stack.upOrThrow();
                const earlier = cluster.hosts.commands().length;
                configure({ kubernetesVersion: "1.37.3" });
                assert.doesNotMatch(cluster.stack.upOrThrow().output, /was not told/);
                const commands = cluster.hosts.commands().slice(earlier).join("\n");
                assert.deepEqual(
                    [...commands.matchAll(/^(\S+) .*\/step (standby.*|maintain)/gm)].map(
                        ([, on, step]) => `${on} ${step}`,
                    ),
                    ["127.0.0.11 maintain", "127.0.0.10 standby w1", "127.0.0.21 maintain", "127.0.0.10 standby"],
                );
            });
        }
    });
}
