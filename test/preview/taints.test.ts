import { strict as assert } from "node:assert";
import { StandInCluster } from "../support/engine/standInCluster";

describe("the first change of a cluster's taints", function () {
    this.timeout(300_000);

    let cluster: StandInCluster;
    before(async () => {
        cluster = await StandInCluster.start("taints");
        configure();
        cluster.stack.upOrThrow();
    });
    after(() => cluster?.remove());

    function configure(taints?) {
        const config = cluster.config({ runner: "command" }, ["m1"]);
        cluster.configure({ ...config, workers: [{ ...config.workers[0], taints }] });
    }

    it("changes no Node if it is taken back after an earlier step has failed", () => {
        configure([{ key: "a", effect: "NoExecute" }]);
        cluster.hosts.fail("127.0.0.21");
        assert.notEqual(cluster.stack.up().status, 0);
        cluster.hosts.fail("127.0.0.21", false);
        configure();
        assert.doesNotMatch(cluster.stack.upOrThrow().output, /Taints change/);
    });
});
