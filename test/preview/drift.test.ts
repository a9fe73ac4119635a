import { strict as assert } from "node:assert";
import { partsOf } from "../../cli/checkPlan/part";
import { readPlan } from "../../cli/checkPlan/plan";
import { planInWords } from "../../cli/checkPlan/planInWords";
import { operationsOf } from "../support/engine/stack";
import { StandInCluster } from "../support/engine/standInCluster";

describe("changes by hand in the preview (drift: true)", function () {
    this.timeout(300_000);
    this.bail(true);

    const manifest = "/etc/kubernetes/manifests/etcd.yaml";
    const joined = "fact\tmembership\tjoined\n";
    let cluster: StandInCluster;
    before(async () => {
        cluster = await StandInCluster.start("drift");
        cluster.configure(cluster.config());
        cluster.stack.upOrThrow();
    });
    after(() => cluster?.remove());

    it("need one more resource for each host, and no step and no connection", () => {
        const connections = cluster.hosts.connections();
        cluster.configure(cluster.config({ drift: true }));
        assert.deepEqual(changesIn(cluster.stack.planFile()), states("create"));
        cluster.stack.upOrThrow();
        assert.deepEqual(cluster.stack.plan(), []);
        assert.equal(cluster.hosts.connections(), connections);
    });

    it("are shown with host and file after a refresh, until they are undone", () => {
        for (const address of ["10", "11", "13", "21"]) {
            cluster.hosts.answer(`127.0.0.${address}`, joined);
        }
        cluster.hosts.answer("127.0.0.12", `${joined}changed\t${manifest}\n`);
        assert.deepEqual(cluster.stack.plan(), []);
        const { output } = cluster.stack.pulumi(["preview", "--refresh", "--diff", "--color", "never"]);
        assert.match(
            output,
            new RegExp(`drift-m2-state\\]\\s+--outputs:--\\s+~ differences: \\[\\s+\\+ .*"${manifest} was changed`),
        );
        const plan = cluster.stack.planFile("--refresh");
        const repair = ["changes", "changes-ended", "m2-host", "m2-node", "m2-state"].map(
            (step) => `update drift-${step}`,
        );
        assert.deepEqual(changesIn(plan), repair);
        const read = readPlan(plan);
        assert.match(planInWords(read, partsOf(read.resources)), /m2/);
        assert.notEqual(cluster.stack.pulumi(["preview", "--refresh", "--expect-no-changes"]).status, 0);

        cluster.stack.upOrThrow("--refresh");
        assert.deepEqual(cluster.stack.plan(), []);
        assert.deepEqual(changesIn(cluster.stack.planFile("--refresh")), repair, "it is still there");
        cluster.hosts.answer("127.0.0.12", joined);
        assert.equal(cluster.stack.pulumi(["preview", "--refresh", "--expect-no-changes"]).status, 0);
    });

    it("include hosts that do not answer, whose resources stay", () => {
        cluster.hosts.switchOff();
        assert.deepEqual(changesIn(cluster.stack.planFile("--refresh")), states("update"));
    });

    /** The operations in a plan, for example "update drift-m2-state". */
    function changesIn(plan: string): string[] {
        return operationsOf(plan)
            .map(({ operation, name }) => `${operation} ${name}`)
            .sort();
    }

    function states(operation: string): string[] {
        return ["lb", "m1", "m2", "m3", "w1"].map((host) => `${operation} drift-${host}-state`);
    }
});
