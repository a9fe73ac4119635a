import { strict as assert } from "node:assert";
import { judgePlan } from "../../cli/checkPlan/judgement";
import { usePackage } from "../support/engine/projects";
import { operationsOf } from "../support/engine/stack";
import { StandInCluster } from "../support/engine/standInCluster";
import { hasCommit } from "../support/git";

const lastWithDrift = "0d10a73e";

describe("a state with the resources of 'drift: true' @long", function () {
    this.timeout(900_000);
    this.bail(true);

    const addresses = { lb: "127.0.0.10", m1: "127.0.0.11", w1: "127.0.0.21", w2: "127.0.0.22" };
    let cluster: StandInCluster;
    const configure = (changes: object) => cluster.configure(cluster.config(changes, ["m1"], ["w1", "w2"]));
    const isState = ({ type }: { type: string }) => type === "kubeadm-ha:index:HostState";

    before(async function () {
        if (!hasCommit(lastWithDrift)) {
            this.skip();
        }
        cluster = await StandInCluster.start("drift");
        usePackage(cluster.stack.folder, lastWithDrift);
        configure({ runner: "plugin", drift: true });
        cluster.stack.upOrThrow();
        // The steps of a repaired host have the number of its repairs as an input.
        for (const [name, address] of Object.entries(addresses)) {
            const edit = name === "w2" ? "changed\t/var/lib/kubelet/config.yaml\n" : "";
            cluster.hosts.answer(address, `fact\tmembership\tjoined\n${edit}`);
        }
        cluster.stack.upOrThrow("--refresh");
        assert.ok(/"repairs": ?1/.test(cluster.stack.stateFile()));
        usePackage(cluster.stack.folder);
    });
    after(() => cluster?.remove());

    it("is refused while the stack file has the setting", () => {
        const { status, output } = cluster.stack.pulumi(["preview", "--color", "never"]);
        assert.notEqual(status, 0);
        assert.match(output, /cluster\.drift.* remove it.*kubeadm-ha repair/);
    });

    it("is refreshed without a connection", () => {
        configure({});
        const connections = cluster.hosts.connections();
        cluster.stack.pulumiOrThrow(["refresh", "--yes", "--skip-preview"]);
        assert.equal(cluster.hosts.connections(), connections);
    });

    it("loses them and nothing else in the first 'pulumi up', also without the setting 'runner'", () => {
        const plan = cluster.stack.planFile();
        const lost = operationsOf(plan)
            .filter(({ operation }) => !["create", "update"].includes(operation))
            .filter(({ type, name }) => !name.endsWith("-hold") && !type.endsWith(":FormerRecord")); // as in any update
        assert.deepEqual(
            lost.map(({ operation, name }) => `${operation} ${name}`).sort(),
            Object.keys(addresses).map((name) => `delete drift-${name}-state`),
        );
        assert.ok(lost.every(isState));
        const { passes, words } = judgePlan(plan, {});
        assert.ok(passes, words);
        assert.match(words, /No host joins or leaves/);

        const before = Object.values(addresses).map((address) => cluster.hosts.stepsOn(address).length);
        cluster.stack.upOrThrow();
        const steps = Object.values(addresses).map((address, at) => cluster.hosts.stepsOn(address).slice(before[at]));
        assert.ok(!cluster.stack.stateFile().includes("HostState"));
        assert.deepEqual(cluster.stack.plan(), []);
        // Those of any update of the package.
        assert.deepEqual(steps, [
            ["install-load-balancer", "first-back-end", "back-ends"],
            ["prepare", "maintain"],
            ["prepare", "maintain"],
            ["prepare", "maintain"],
        ]);
    });
});
