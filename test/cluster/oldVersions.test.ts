import { strict as assert } from "node:assert";
import { HandMadeCluster } from "../support/lab/handMade";
import { oldReleases } from "../support/lab/otherReleases";
import { UpgradeCluster } from "../support/lab/upgradeCluster";

const [adopted, withEtcd36, last] = oldReleases;

describe("an old cluster that kubeadm created @long", function () {
    this.timeout(1_200_000);
    this.bail(true);

    let cluster: UpgradeCluster;

    before(async () => {
        cluster = new UpgradeCluster("old");
        await cluster.lab.up(["lb", ...cluster.masters, ...cluster.workers]);
        await new HandMadeCluster(cluster, "m1").make({ workers: ["w1"], kubernetesVersion: adopted.kubernetes });
    });
    after(() => cluster?.remove());

    it(`is adopted with Kubernetes ${adopted.kubernetes}, and grows to three masters`, async () => {
        declare(adopted.kubernetes);
        cluster.stack.upOrThrow();
        await cluster.isUpgraded(adopted);
    });

    it("has snapshots of etcd 3.5 that can be restored", () => {
        cluster.stack.takeSnapshot();
        const { status, output } = cluster.stack.testRestore();
        assert.equal(status, 0, output);
    });

    it(`is upgraded to ${withEtcd36.kubernetes} without failed writes`, async () => {
        declare(withEtcd36.kubernetes);
        // Only reads get this error. The API server of 1.33 does not repeat them, because its tracing replaces the retry
        // interceptor of etcd's client. Source: k8s.io/apiserver v0.33.4, newETCD3Client
        await cluster.underWrites(() => cluster.stack.upOrThrow(), undefined, /etcdserver: leader changed/);
        await cluster.isUpgraded(withEtcd36);
    });

    it("has updated etcd 3.5 on each master first, and now stores its data as etcd 3.6", async () => {
        const update = `updates its etcd from ${adopted.etcd} to ${withEtcd36.etcdBefore?.version} before the upgrade`;
        for (const host of cluster.masters) {
            const { stdout } = await cluster.lab.ssh(host, "cat /var/log/kubeadm-ha/stage.log");
            assert.ok(stdout.includes(update), stdout);
            assert.match(await cluster.etcdctl(host, "endpoint status --write-out json"), /"storageVersion":"3\.6\.0"/);
        }
    });

    it(`is upgraded to ${last.kubernetes} without failed requests`, async () => {
        declare(last.kubernetes);
        await cluster.underWrites(() => cluster.stack.upOrThrow());
        await cluster.isUpgraded(last);
    });

    it("passes verify, and plans no changes", () => {
        const { status, output } = cluster.stack.verify();
        assert.equal(status, 0, output);
        assert.deepEqual(cluster.stack.plan(), []);
    });

    function declare(kubernetesVersion: string): void {
        const config = cluster.config(cluster.masters, cluster.workers, {
            kubernetesVersion,
            packages: { source: "bundle", url: `file:///media/kubeadm-ha/${kubernetesVersion}` },
            network: { cni: "none" },
        });
        cluster.stack.configure({
            cluster: {
                ...config,
                masters: config.masters.map((master) => ({ ...master, adopt: master.name === "m1" })),
                workers: config.workers?.map((worker) => ({ ...worker, labels: {} })),
            },
        });
    }
});
