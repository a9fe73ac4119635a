import { strict as assert } from "node:assert";
import { StandInCluster } from "../support/engine/standInCluster";

describe("commands for the user's own program with two clusters @long", function () {
    this.timeout(300_000);
    this.bail(true);

    let cluster: StandInCluster;
    before(async () => {
        cluster = await StandInCluster.start("own", "examples/two-clusters");
        const loadBalancer = { name: "lb", host: "127.0.0.30", hostKey: cluster.hosts.hostKey };
        cluster.stack.configureOwn({
            north: cluster.config({ proxy: { http: "http://proxy.example.com:3128" } }, ["m1"], ["w1"]),
            south: cluster.config({ loadBalancer }, ["m2"], []),
        });
    });
    after(() => cluster?.remove());

    it("say that 'pulumi up' comes first", () => {
        const { status, stderr } = cluster.stack.command("status");
        assert.match(stderr, /The stack own has no cluster. Run 'pulumi up' first/);
        assert.equal(status, 2);
        cluster.stack.upOrThrow();
    });

    it("ask which cluster is meant", () => {
        assert.match(cluster.stack.command("cis").stderr, /several clusters: north, south. Name one with --cluster/);
        assert.match(
            cluster.stack.command("status", "--cluster", "west").stderr,
            /no cluster west. Its clusters: north/,
        );
    });

    it("ask the hosts of that cluster", () => {
        for (const address of ["10", "11", "21"]) {
            cluster.hosts.answer(`127.0.0.${address}`, "fact\tmembership\tjoined\n");
        }
        const { endpoint, hosts } = JSON.parse(cluster.stack.command("status", "--json", "--cluster", "north").stdout);
        assert.equal(endpoint, "127.0.0.10:6443");
        assert.deepEqual(
            hosts.map(({ name, silent }) => silent ?? name),
            ["lb", "m1", "w1"],
        );
        cluster.hosts.answer("127.0.0.12", "name=one\ttaken=2026-01-01T00:00:00Z\tsize=1\tkeys=2\n");
        const [south, ...others] = JSON.parse(cluster.stack.command("snapshot", "--json", "--cluster", "south").stdout);
        assert.deepEqual([south.cluster, south.snapshots[0].host, others], ["south", "m2", []]);
        assert.ok(cluster.hosts.stepsOn("127.0.0.12").includes("snapshot"));
        assert.ok(!cluster.hosts.stepsOn("127.0.0.11").includes("snapshot"));
    });

    it("say what to do if the state has no configuration yet", () => {
        const state = JSON.parse(cluster.stack.export());
        for (const { outputs } of state.deployment.resources) {
            assert.ok(!outputs?.applied || outputs.applied.ciphertext, "the configuration is a secret");
            delete outputs?.applied;
        }
        cluster.stack.import(JSON.stringify(state));
        const { stderr } = cluster.stack.command("status", "--cluster", "north");
        assert.match(stderr, /does not have the configuration of the cluster north. Run 'pulumi up'/);
    });
});
