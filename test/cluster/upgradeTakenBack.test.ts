import { strict as assert } from "node:assert";
import { etcdBetweenTag, from, to, UpgradeCluster } from "../support/lab/upgradeCluster";

/** Argument of kube-controller-manager that only the earlier version has. */
const formerArgument = { name: "concurrent-service-syncs", value: "2" };

describe("upgrades that are taken back @long", function () {
    this.timeout(1_200_000);
    this.bail(true);

    let cluster: UpgradeCluster;

    before(async () => {
        cluster = new UpgradeCluster("upg-back");
        await cluster.createEarlier([formerArgument]);
    });
    after(() => cluster?.remove());

    it("refuses an upgrade if the new version does not have an argument, before any master changes", async () => {
        cluster.declare(to);
        const { status, output } = cluster.stack.up();
        assert.notEqual(status, 0);
        assert.match(
            output,
            /m1: step stage failed: Kubernetes 1\.37\.2 does not accept the present settings of kube-controller-manager: .*unknown flag: --concurrent-service-syncs/,
        );
        assert.deepEqual(cluster.kubeletVersions(), [`v${from}`]);
        cluster.declare(from);
        cluster.stack.upOrThrow();
    });

    for (const upgraded of [["m1"], ["m1", "m2"]]) {
        it(`goes back while only ${upgraded.join(" and ")} run the new version, without failed requests`, async () => {
            await cluster.underWrites(() => {
                cluster.gates = { after: `test "$NODE" != ${upgraded.at(-1)}` };
                cluster.declare(to);
                assert.notEqual(cluster.stack.up().status, 0);
                assert.deepEqual(cluster.nodesWith(to), upgraded);
                cluster.gates = undefined;
                cluster.declare(from);
                cluster.stack.upOrThrow();
            });
            assert.deepEqual(cluster.nodesWith(to), []);
            assert.deepEqual(cluster.imagesOf("kube-apiserver"), [`registry.k8s.io/kube-apiserver:v${from}`]);
            assert.deepEqual(cluster.imagesOf("etcd"), [`registry.k8s.io/etcd:${etcdBetweenTag}`]);
            await cluster.consistsOf(cluster.masters, cluster.workers);
            assert.deepEqual(cluster.stack.plan(), []);
        });
    }
});
