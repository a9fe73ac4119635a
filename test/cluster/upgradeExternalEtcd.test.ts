import { strict as assert } from "node:assert";
import { newestVersion } from "../../toolchain/kubernetes/releases";
import { told } from "../support/engine/told";
import { members, withExternalEtcd } from "../support/lab/externalEtcd";
import { runGuarded, watchingAvailable } from "../support/lab/guardedDeployment";
import { cluster, describePart } from "../support/lab/parts";
import { atVersion, earlierVersion, etcdBetweenTag, from, to } from "../support/lab/upgradeCluster";

describePart("upgrade with external etcd", { ...withExternalEtcd(["m1", "m2", "w1", "w2"]), version: from }, () => {
    it("upgrades Kubernetes but not etcd while a master and a worker join, without failed requests", async () => {
        runGuarded(cluster);
        await cluster.add("m3", "w3");
        assert.doesNotMatch(told(cluster.stack.plan()), / shared-e\d/);
        const available = await watchingAvailable(cluster, () => cluster.underWrites(() => cluster.up(atVersion(to))));
        assert.ok(Math.min(...available) >= 3, `available: ${available.join(" ")}`);
        cluster.kubectl("delete", "deployment,poddisruptionbudget", "guarded");
        assert.deepEqual(cluster.kubeletVersions(), [`v${to}`]);
        assert.deepEqual(cluster.imagesOf("kube-apiserver"), [`registry.k8s.io/kube-apiserver:v${to}`]);
        await cluster.isSettled();
        assert.deepEqual(
            await etcdVersions(),
            members.map(() => earlierVersion.etcd),
        );
        for (const member of members) {
            assert.equal(await cluster.snapshotsOn(member), `600 before-${to}.db`);
        }
    });

    it("passes the new version's kubeadm end-to-end suite", () => cluster.passesSuite());

    it("shrinks to one master without changes to etcd members", async () => {
        await cluster.keepOnly(["m2", "w1", ...members]);
        assert.doesNotMatch(told(cluster.stack.plan()), / shared-e\d/);
        cluster.up();
        await cluster.hasItsHosts();
    });

    it("upgrades external etcd, one member at a time, without failed requests", async () => {
        for (const tag of [etcdBetweenTag, newestVersion.etcdImageTag]) {
            await cluster.underWrites(() => cluster.up(withEtcd(tag)));
            assert.deepEqual(
                await etcdVersions(),
                members.map(() => tag.replace(/-\d+$/, "")),
            );
        }
        await cluster.isSettled();
    });

    it("refuses to downgrade etcd", () =>
        cluster.upFails(
            withEtcd(earlierVersion.etcdImageTag),
            /this member runs etcd 3\.7\.0, and the configuration makes it 3\.6\.8: its data cannot be downgraded/,
        ));

    function withEtcd(version: string) {
        return { etcd: { ...cluster.externalEtcd, version } };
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
