import { strict as assert } from "node:assert";
import { cluster, describePart } from "../support/lab/parts";
import { takesTurns } from "../support/lab/takesTurns";
import { atVersion, earlierVersion, etcdBetween, etcdBetweenTag, from, to } from "../support/lab/upgradeCluster";

const needs = { application: true, hosts: ["m1", "m2", "m3", "w1", "w2"], version: from };

describePart("upgrades that stop and are taken back", needs, () => {
    it("refuses an upgrade if the new version does not have an argument, before any master changes", async () => {
        // As a setting, it would cost two restarts of each master.
        const file = "kube-controller-manager.yaml";
        const edit = (script) =>
            cluster.lab.ssh("m1", `cd /etc/kubernetes/manifests && sed '${script}' ${file} >.new && mv .new ${file}`);
        await edit("s/^    - kube-controller-manager$/&\\n    - --concurrent-service-syncs=2/");
        cluster.upFails(
            atVersion(to),
            /m1: step stage failed: Kubernetes 1\.37\.2 does not accept the present settings of kube-controller-manager: .*unknown flag: --concurrent-service-syncs/,
        );
        assert.deepEqual(cluster.kubeletVersions(), [`v${from}`]);
        await edit("/concurrent-service-syncs/d");
    });

    it("stops at a master whose control plane does not start, and names the recovery guide", async () => {
        const patches = {
            "kube-apiserver+json.yaml": "[{ op: add, path: /spec/containers/0/command/-, value: --v=many }]",
        };
        await cluster.underClients(() =>
            cluster.upFails(
                { ...atVersion(to), kubeadm: { ...cluster.settings.kubeadm, patches } },
                /m1: step maintain failed: the control plane does not become healthy with Kubernetes 1\.37\.2 \(look at: .*kube-apiserver.*\); the previous manifests are restored/,
                /kube-apiserver: Error: invalid argument "many"/,
                /what to do: .*docs\/upgrades\.md, If an upgrade stops/,
            ),
        );
        assert.deepEqual(cluster.nodesWith(to), ["m1"]);
        await cluster.consistsOf(cluster.masters, cluster.workers);
    });

    it("stages the new version on one master at a time, and updates its etcd first", async () => {
        await takesTurns(cluster, "stage", cluster.masters);
        for (const host of cluster.masters) {
            const { stdout } = await cluster.lab.ssh(host, "cat /var/log/kubeadm-ha/stage.log");
            const words = `updates its etcd from ${earlierVersion.etcd} to ${etcdBetween} before the upgrade`;
            assert.ok(stdout.includes(words), host);
        }
    });

    it("takes this master back in the next run, without failed requests", goBack);

    it("continues after an interruption, and stops where the user's command fails, without failed requests", async () => {
        cluster.change({ ...atVersion(to), upgrade: { after: 'test "$NODE" != m2' } });
        await cluster.underClients(async () => {
            await cluster.upCutOff("m2", "maintain", "runs kubeadm upgrade node");
            cluster.upFails({}, /upgrade\.after failed for m2/);
        });
        assert.deepEqual(cluster.nodesWith(to), ["m1", "m2"]);
    });

    // https://kubernetes.io/releases/version-skew-policy/#kube-proxy
    it("does not upgrade kube-proxy before all API servers", () => {
        assert.equal(cluster.imagesOf("kube-apiserver").length, 2);
        assert.deepEqual(cluster.imagesOf("kube-proxy"), [`registry.k8s.io/kube-proxy:v${from}`]);
    });

    it("goes back while two masters run the new version, without failed requests", goBack);

    async function goBack(): Promise<void> {
        await cluster.underClients(() => cluster.up({ ...atVersion(from), upgrade: undefined }));
        assert.deepEqual(cluster.nodesWith(to), []);
        assert.deepEqual(cluster.imagesOf("kube-apiserver"), [`registry.k8s.io/kube-apiserver:v${from}`]);
        assert.deepEqual(cluster.imagesOf("etcd"), [`registry.k8s.io/etcd:${etcdBetweenTag}`]);
        await cluster.isSettled();
    }
});
