import { strict as assert } from "node:assert";
import { partsOf } from "../../cli/checkPlan/part";
import { readPlan } from "../../cli/checkPlan/plan";
import { planInWords } from "../../cli/checkPlan/planInWords";
import { StandInCluster } from "../support/engine/standInCluster";

for (const runner of ["command", "plugin"] as const) {
    describe(`paused workers (runner: ${runner}) @long`, function () {
        this.timeout(300_000);
        this.bail(true);

        const first = { kubernetesVersion: "1.36.3" };
        const later = {
            kubernetesVersion: "1.37.2",
            kubeadm: { kubeletConfiguration: { maxPods: 200, podPidsLimit: 999 } },
            maintenance: { generation: 4 },
        };
        const paused = { w1: { paused: true, drained: false }, w2: { paused: true } };
        let cluster: StandInCluster;
        const configure = (changes, entries) => {
            const config = cluster.config({ runner, ...changes }, ["m1"], Object.keys(entries));
            const workers = config.workers.map((one) => ({ ...one, instance: "first", ...entries[one.name] }));
            cluster.configure({ ...config, workers });
        };
        const stepsOn = (name) => cluster.hosts.stepsOn(`127.0.0.2${name[1]}`);
        /** Returns the steps that this command runs on a worker. */
        const during = (name, command) => {
            const { length } = stepsOn(name);
            command();
            return stepsOn(name).slice(length);
        };

        before(async () => {
            cluster = await StandInCluster.start("pause");
            configure(first, { w1: { drained: true } });
            cluster.stack.upOrThrow();
        });
        after(() => cluster?.remove());

        it("free a run that has stopped at them, and are named with what they lack", () => {
            cluster.hosts.fail("127.0.0.21");
            configure(later, { w1: { drained: true } });
            assert.notEqual(cluster.stack.up().status, 0);

            configure(later, paused);
            assert.deepEqual(
                during("w1", () => cluster.stack.upOrThrow()),
                [],
            );
            assert.deepEqual(stepsOn("w2"), []);
            assert.ok(cluster.hosts.stepsOn("127.0.0.11").includes("resume"));
            const plan = readPlan(cluster.stack.planFile());
            assert.deepEqual(partsOf(plan.resources), []);
            assert.match(
                planInWords(plan, []),
                /w1 is paused, and lacks Kubernetes 1.37.2, \w+ settings?, patch round 4\..*w2 is paused, and does not join yet/s,
            );
        });

        if (runner === "command") {
            it("cannot miss a new endpoint, a late phase of a CA rotation, or a new disk", () => {
                const entries = { ...paused, w1: { paused: true, instance: "second" } };
                configure({ ...later, endpoint: "127.0.0.99:6443", pki: { rotate: "sign" } }, entries);
                const { status, output } = cluster.stack.pulumi(["preview"]);
                assert.notEqual(status, 0);
                assert.match(
                    output,
                    /w1: .* this phase of the CA rotation.*w1: .* new endpoint.*w1: .* a new instance.*'lost: true'/s,
                );
            });
        }

        if (runner === "command") {
            it("leave in the usual order if their entries are removed", () => {
                cluster.hosts.fail("127.0.0.21", false);
                configure({ ...later, allowLossOf: ["w1"] }, {});
                assert.deepEqual(
                    during("w1", () => assert.match(cluster.stack.upOrThrow().output, /w1 was paused, and leaves/)),
                    ["leave", "reset"],
                );
            });
        } else {
            it("catch up without the setting, and are reset by a destroy with it", () => {
                cluster.hosts.fail("127.0.0.21", false);
                configure(later, { w1: {}, w2: {} });
                assert.match(
                    planInWords(readPlan(cluster.stack.planFile()), []),
                    /w1 is no longer paused, and gets Kubernetes 1.37.2, \w+ settings?, patch round 4\./,
                );
                assert.deepEqual(
                    during("w1", () => cluster.stack.upOrThrow()),
                    ["prepare", "maintain", "patch", "resume", "uncordon"],
                );
                assert.ok(stepsOn("w2").includes("join"));
                configure(later, paused);
                cluster.stack.upOrThrow();
                assert.deepEqual(
                    during("w1", () => cluster.stack.destroyOrThrow()),
                    ["reset"],
                );
            });
        }
    });
}
