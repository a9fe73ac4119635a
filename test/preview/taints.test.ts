import { strict as assert } from "node:assert";
import { StandInCluster } from "../support/engine/standInCluster";

describe("the first change of a cluster's taints @long", function () {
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

    it("warns if it leaves no node for pods", () => {
        configure([{ key: "a", effect: "NoSchedule" }]);
        assert.match(cluster.stack.planAsDiff(), /warning: With the new taints of w1, no node is left for pods/);
    });

    it("asks for kubeadm's label on a master that begins to take pods, and warns of an upgrade without another node", () => {
        const { masters, workers, ...config } = cluster.config({ runner: "command" }, ["m1"]);
        const onMaster = {
            ...config,
            masters: [{ ...masters[0], taints: [] }],
            workers: [{ ...workers[0], taints: [{ key: "a", effect: "NoSchedule" as const }] }],
        };
        cluster.configure(onMaster);
        assert.doesNotMatch(cluster.stack.upOrThrow().output, /no node is left/);
        assert.match(cluster.hosts.commands().join(), /get nodes --selector node-role/);
        cluster.configure({ ...onMaster, kubernetesVersion: "1.37.3" });
        assert.match(cluster.stack.planAsDiff(), /warning: m1 is the only node for pods/);
    });
});
