import { strict as assert } from "node:assert";
import { renameSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { judgePlan } from "../../cli/checkPlan/judgement";
import type { ClusterConfig } from "../../config/schema/cluster";
import { StandInCluster } from "../support/engine/standInCluster";

for (const runner of ["command", "plugin"] as const) {
    describe(`check-plan's description of the engine's plans, with the runner ${runner} @long`, function () {
        this.timeout(600_000);

        let cluster: StandInCluster;
        const config = (): ClusterConfig => cluster.config({ runner }, ["m1"], ["w1", "w2"]);
        const words = (...options: string[]): string => judgePlan(cluster.stack.planFile(...options), {}).words;

        /** Gives the program resources of its own, beside the cluster. */
        function own(inputs: Record<string, number>): void {
            const lines = Object.entries(inputs).map(([name, input]) => `new Stash("${name}", { input: ${input} });`);
            const program = [
                'const { Stash } = require("@pulumi/pulumi");',
                ...lines,
                'module.exports = require("kubeadm-ha/program");',
            ];
            writeFileSync(join(cluster.stack.folder, "index.js"), program.join("\n"));
        }

        before(async () => {
            cluster = await StandInCluster.start("words");
            own({ a: 1, b: 1, c: 1 });
            cluster.configure(config());
            cluster.stack.upOrThrow();
        });
        after(() => cluster?.remove());

        it("repeats the warning of a NoExecute taint, and sees that the only master restarts", () => {
            const taints = [{ key: "a", effect: "NoExecute" as const }];
            const workers = config().workers?.map((worker) => ({ ...worker, taints }));
            cluster.configure({ ...config(), workers, kubeadm: { kubeletConfiguration: { maxPods: 99 } } });
            const said = words();
            assert.match(
                said,
                /a:NoExecute is set.*\*\*Warning:\*\* A new taint with NoExecute deletes all pods on w1, w2/s,
            );
            assert.match(said, /^Each of w1, w2 gets new settings.*one master has no API/ms);
        });

        if (runner === "command") {
            it("counts and names a replaced and a deleted resource of the program, beside an updated one", () => {
                cluster.configure(config());
                own({ a: 1, c: 2 });
                const changed = words("--replace", "**pulumi:index:Stash::a");
                own({ a: 1, b: 1, c: 1 });
                assert.match(
                    changed,
                    /outside the cluster\*\*: 1 to update, 1 to delete, 1 to replace\n {2}- deletes Stash b\n {2}- replaces Stash a\n/,
                );
            });
        }

        it("does not say that nothing changes if the engine replaces a step", () => {
            cluster.configure(config());
            const said = words("--replace", "**::words-w1-node");
            assert.match(said, /words-w1\*\* \(worker\): .*1 to replace/);
            assert.doesNotMatch(said, /Nothing changes/);
        });

        it("sees that the login key is missing, which leaves nothing behind", () => {
            cluster.configure(config());
            const key = cluster.hosts.privateKeyFile();
            const saved = join(cluster.stack.folder, "saved.json");
            renameSync(key, `${key}.away`);
            const withoutKey = words("--save-plan", saved);
            renameSync(`${key}.away`, key);
            assert.match(withoutKey, /Warning.*does not exist.*Nothing changes, as far as.*lacked the login key/s);
            assert.doesNotMatch(withoutKey, /gets|restarts|has a new/);
            // A Command refuses a plan that was saved without its connection.
            if (runner === "plugin") {
                cluster.stack.upOrThrow("--plan", saved);
            }
            assert.deepEqual(cluster.stack.plan(), []);
        });
    });
}
