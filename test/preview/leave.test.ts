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

    it("adds a new master and removes an old one in the same run", () => {
        cluster.configure(cluster.config({}, ["m2", "m3", "m4"], ["w1", "w2"]));
        assertGolden("plans/replace-by-new-name.txt", told(cluster.stack.plan()));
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

    it("plans nothing more after the removal of a lost master", () => {
        const config = cluster.config({}, ["m1", "m2", "m3"], ["w1", "w2"]);
        const masters = config.masters.map((master) => ({ ...master, lost: master.name === "m1" }));
        cluster.configure({ ...config, masters });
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
