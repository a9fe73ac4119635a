import { strict as assert } from "node:assert";
import { execFileSync } from "node:child_process";
import { join } from "node:path";
import type { ClusterConfig } from "../../config/schema/cluster";
import { StandInCluster } from "../support/engine/standInCluster";

for (const runner of ["command", "plugin"] as const) {
    describe(`saved plan, with the runner ${runner} @long`, function () {
        this.timeout(600_000);
        this.bail(true);

        let cluster: StandInCluster;
        before(async () => {
            cluster = await StandInCluster.start("saved");
        });
        after(() => cluster?.remove());

        /** With these settings, the steps get every kind of certificate that the program issues. */
        function configure(masters: string[], workers: string[]): void {
            const settings: Partial<ClusterConfig> = {
                runner,
                etcd: {
                    topology: "external",
                    hosts: [{ name: "e1", host: "127.0.0.31", hostKey: cluster.hosts.hostKey }],
                },
                kubeadm: { kubeletConfiguration: { serverTLSBootstrap: true } },
            };
            cluster.configure(cluster.config(settings, masters, workers));
        }

        function saveAndApply(...options: string[]): void {
            const file = join(cluster.stack.folder, "plan.json");
            cluster.stack.planFile("--save-plan", file, ...options);
            if (runner === "command") {
                execFileSync("node", ["node_modules/kubeadm-ha/examples/saved-plan/unpin-stdin.js", file], {
                    cwd: cluster.stack.folder,
                });
            }
            cluster.stack.upOrThrow("--plan", file, ...options);
        }

        function runsOf(step: string, ...addresses: string[]): number[] {
            return addresses.map((address) => cluster.hosts.stepsOn(address).filter((one) => one === step).length);
        }

        it("creates a cluster", () => {
            configure(["m1"], ["w1"]);
            saveAndApply();
            assert.deepEqual(runsOf("found", "127.0.0.11"), [1]);
            assert.deepEqual(runsOf("join", "127.0.0.21"), [1]);
        });

        it("adds a master and a worker", () => {
            configure(["m1", "m2"], ["w1", "w2"]);
            saveAndApply();
            assert.deepEqual(runsOf("join", "127.0.0.12", "127.0.0.21", "127.0.0.22"), [1, 1, 1]);
        });

        it("renews the certificates, and leaves nothing to do", () => {
            const nodes = ["127.0.0.11", "127.0.0.12", "127.0.0.21"];
            const expected = runsOf("maintain", ...nodes).map((runs) => runs + 1);
            saveAndApply("--replace", "**-pki-renewal");
            assert.deepEqual(runsOf("maintain", ...nodes), expected);
            assert.deepEqual(cluster.stack.plan(), []);
        });

        if (runner === "command") {
            it("removes a worker, and leaves no difference", () => {
                configure(["m1", "m2"], ["w1"]);
                saveAndApply();
                assert.deepEqual(runsOf("leave", "127.0.0.22"), [1]);
                const { output } = cluster.stack.pulumiOrThrow(["preview", "--diff", "--expect-no-changes"]);
                assert.doesNotMatch(output, /newestConfig/);
            });
        }
    });
}
