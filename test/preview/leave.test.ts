import { strict as assert } from "node:assert";
import { reducedPlan } from "../support/engine/reducedPlan";
import { operationsOf } from "../support/engine/stack";
import { StandInCluster } from "../support/engine/standInCluster";
import { told } from "../support/engine/told";
import { assertGolden } from "../support/golden";

describe("planned changes for removed nodes", function () {
    this.timeout(300_000);

    let cluster: StandInCluster;
    before(async () => {
        cluster = await StandInCluster.start("plan");
        cluster.configure(cluster.config({}, ["m1", "m2", "m3"], ["w1", "w2"]));
        cluster.stack.upOrThrow();
    });
    after(() => cluster?.remove());

    it("removes the first master without initializing the cluster again", () => {
        cluster.configure(cluster.config({}, ["m2", "m3"], ["w1", "w2"]));
        assertGolden("plans/drop-founder.txt", told(cluster.stack.plan()));
    });

    it("removes a worker without changes to masters", () => {
        cluster.configure(cluster.config({}, ["m1", "m2", "m3"], ["w1"]));
        assertGolden("plans/drop-worker.txt", told(cluster.stack.plan()));
    });

    it("removes two of three masters, and updates the load balancer", () => {
        cluster.configure(cluster.config({}, ["m2"], ["w1", "w2"]));
        assertGolden("plans/three-to-one.txt", told(cluster.stack.plan()));
    });

    it("adds a new master and removes an old one in the same run", () => {
        cluster.configure(cluster.config({}, ["m2", "m3", "m4"], ["w1", "w2"]));
        assertGolden("plans/replace-by-new-name.txt", told(cluster.stack.plan()));
    });

    it("repeats the steps of a host whose address changes", () => {
        const config = cluster.config({}, ["m1", "m2", "m3"], ["w1", "w2"]);
        const masters = config.masters.map((master) =>
            master.name === "m3" ? { ...master, host: "127.0.0.14" } : master,
        );
        cluster.configure({ ...config, masters });
        assertGolden("plans/replace-address.txt", told(cluster.stack.plan()));
    });

    it("drains a worker, and allows another to be reset", () => {
        const config = cluster.config({}, ["m1", "m2", "m3"], ["w1", "w2"]);
        const [w1, w2] = config.workers ?? [];
        cluster.configure({
            ...config,
            workers: [
                { ...w1, drained: true },
                { ...w2, reset: true },
            ],
        });
        assertGolden("plans/drained-and-reset.txt", told(cluster.stack.plan()));
    });

    it("removes a lost master through a running one, and runs nothing on the lost host", () => {
        const config = cluster.config({}, ["m1", "m2", "m3"], ["w1", "w2"]);
        const masters = config.masters.map((master) => ({ ...master, lost: master.name === "m1" }));
        cluster.configure({ ...config, masters });
        assertGolden("plans/lost-master.txt", told(cluster.stack.plan()));
        cluster.stack.upOrThrow();
        assert.deepEqual(cluster.stack.plan(), []);
    });

    it("removes a deleted lost master from the state, and runs nothing on any node", () => {
        cluster.configure(cluster.config({}, ["m2", "m3"], ["w1", "w2"]));
        const plan = cluster.stack.planFile();
        assertGolden("plans/lost-master-deleted.txt", told(operationsOf(plan)));
        // Input of test/unit/ci/checkPlan.test.ts.
        assertGolden("plans/ci/lost-deleted.json", reducedPlan(plan));
        const steps = () => [11, 12, 13, 21, 22].flatMap((last) => cluster.hosts.stepsOn(`127.0.0.${last}`));
        const before = steps();
        cluster.stack.upOrThrow();
        assert.deepEqual(steps(), before);
    });
});
