import { strict as assert } from "node:assert";
import { newestVersion } from "../../toolchain/kubernetes/releases";
import { runGuarded, watchingAvailable } from "../support/lab/guardedDeployment";
import { earlierVersion, etcdBetweenTag, from, to, UpgradeCluster } from "../support/lab/upgradeCluster";

const members = ["e1", "e2", "e3"];

describe("upgrade with external etcd, and a new master and worker in the same run @long", function () {
    this.timeout(1_200_000);
    this.bail(true);

    let cluster: UpgradeCluster;

    before(async () => {
        cluster = new UpgradeCluster("upg-etcd");
        cluster.masters = ["m1", "m2"];
        cluster.workers = ["w1", "w2"];
        await cluster.lab.up(["lb", "m1", "m2", "m3", "w1", "w2", "w3", ...members]);
        declareEtcd();
        cluster.declare(from);
        cluster.stack.upOrThrow();
        assert.deepEqual(cluster.readyNodes(), [...cluster.masters, ...cluster.workers]);
        runGuarded(cluster);
    });
    after(() => cluster?.remove());

    it("upgrades Kubernetes but not etcd, without failed requests", async () => {
        cluster.masters = ["m1", "m2", "m3"];
        cluster.workers = ["w1", "w2", "w3"];
        cluster.declare(to);
        const available = await watchingAvailable(cluster, () => cluster.underWrites(() => cluster.stack.upOrThrow()));
        assert.ok(Math.min(...available) >= 3, `available: ${available.join(" ")}`);
        assert.deepEqual(cluster.readyNodes(), [...cluster.masters, ...cluster.workers]);
        assert.deepEqual(cluster.kubeletVersions(), [`v${to}`]);
        assert.deepEqual(cluster.imagesOf("kube-apiserver"), [`registry.k8s.io/kube-apiserver:v${to}`]);
        assert.deepEqual(cluster.stack.plan(), []);
        assert.deepEqual(
            await etcdVersions(),
            members.map(() => earlierVersion.etcd),
        );
        for (const member of members) {
            assert.equal(await cluster.snapshotsOn(member), `600 before-${to}.db`);
        }
    });

    it("passes the new version's kubeadm end-to-end suite", () => cluster.passesSuite());

    it("refuses to upgrade external etcd beside members that are too old", async () => {
        declareEtcd(newestVersion.etcdImageTag);
        cluster.declare(to);
        const { status, output } = cluster.stack.up();
        assert.notEqual(status, 0);
        assert.match(output, /members older than 3\.6\.11 cannot run beside it/);
        assert.match(output, /set etcd\.version to 3\.6\.11-0 and run 'pulumi up'/);
    });

    it("upgrades external etcd, one member at a time, without failed requests", async () => {
        for (const tag of [etcdBetweenTag, newestVersion.etcdImageTag]) {
            declareEtcd(tag);
            cluster.declare(to);
            await cluster.underWrites(() => cluster.stack.upOrThrow());
            assert.deepEqual(
                await etcdVersions(),
                members.map(() => tag.replace(/-\d+$/, "")),
            );
        }
        assert.deepEqual(cluster.stack.plan(), []);
    });

    it("refuses to downgrade etcd", async () => {
        declareEtcd(earlierVersion.etcdImageTag);
        cluster.declare(to);
        const { status, output } = cluster.stack.up();
        assert.notEqual(status, 0);
        assert.match(
            output,
            /this member runs etcd 3\.7\.0, and the configuration makes it 3\.6\.8: its data cannot be downgraded/,
        );
    });

    it("restores a member's static pod if the new etcd fails, and stops the rollout", async () => {
        declareEtcd("3.7.99-0");
        cluster.declare(to);
        // Tags an image without etcd with the name of etcd's image.
        await cluster.lab.ssh(
            "e1",
            "ctr --namespace k8s.io images tag $(ctr --namespace k8s.io images ls -q | grep -m 1 /pause:) registry.k8s.io/etcd:3.7.99-0",
        );
        await cluster.underWrites(() => {
            const { status, output } = cluster.stack.up();
            assert.notEqual(status, 0);
            assert.match(
                output,
                /etcd does not become healthy with the configured settings; the previous ones are restored/,
            );
        });
        assert.deepEqual(
            await etcdVersions(),
            members.map(() => newestVersion.etcd),
        );
    });

    function declareEtcd(version?: string): void {
        const hosts = members.map((name) => ({ name, host: cluster.lab.host(name).address }));
        cluster.etcd = { topology: "external", hosts, version };
    }

    /** etcd version that each member reports. */
    async function etcdVersions(): Promise<string[]> {
        const answers = members.map(async (name) => {
            const status = await cluster.etcdctl(name, "endpoint status --write-out fields");
            return /^"Version" : "(.*)"$/m.exec(status)?.[1] ?? status;
        });
        return Promise.all(answers);
    }
});
