import { strict as assert } from "node:assert";
import { from, to, UpgradeCluster } from "../support/lab/upgradeCluster";

describe("upgrade with failed and interrupted steps @long", function () {
    this.timeout(1_200_000);
    this.bail(true);

    let cluster: UpgradeCluster;

    before(async () => {
        cluster = new UpgradeCluster("upgrade-cut");
        await cluster.createEarlier();
    });
    after(() => cluster?.remove());

    cuts([["m2", "stage", "gets Kubernetes"]]);

    it("stops at a master whose control plane does not start, and names the recovery guide", async () => {
        cluster.declare(to, {
            "kube-apiserver+json.yaml": "[{ op: add, path: /spec/containers/0/command/-, value: --v=many }]",
        });
        await cluster.underWrites(() => {
            const { status, output } = cluster.stack.up();
            assert.notEqual(status, 0);
            assert.match(
                output,
                /m1: step maintain failed: the control plane does not become healthy with Kubernetes 1\.37\.2 \(look at: .*kube-apiserver.*\); the previous manifests are restored/,
            );
            assert.match(output, /kube-apiserver: Error: invalid argument "many"/);
            assert.match(output, /what to do: .*docs\/recovery\.md, If an upgrade stops/);
        });
        assert.deepEqual(cluster.nodesWith(to), ["m1"]);
        await cluster.consistsOf(cluster.masters, cluster.workers);
    });

    it("takes this master back in the next run, without failed requests", async () => {
        cluster.declare(from);
        await cluster.underWrites(() => cluster.stack.upOrThrow());
        assert.deepEqual(cluster.nodesWith(to), []);
        await cluster.consistsOf(cluster.masters, cluster.workers);
        assert.deepEqual(cluster.stack.plan(), []);
    });

    cuts([
        ["m1", "maintain", "drains the node"],
        ["m1", "maintain", "$ kubeadm certs renew all"], // without a control plane
        ["m1", "maintain", "runs kubeadm upgrade apply"],
        ["m2", "maintain", "runs kubeadm upgrade node"],
    ]);

    // https://kubernetes.io/releases/version-skew-policy/#kube-proxy
    it("does not upgrade kube-proxy before all API servers", () => {
        assert.equal(cluster.imagesOf("kube-apiserver").length, 2);
        assert.deepEqual(cluster.imagesOf("kube-proxy"), [`registry.k8s.io/kube-proxy:v${from}`]);
    });

    cuts([["w1", "maintain", "drains the node"]]);

    it("finishes the interrupted upgrade in the next run", async () => {
        await cluster.underWrites(() => cluster.stack.upOrThrow());
        await cluster.isUpgraded();
        for (const host of [...cluster.masters, ...cluster.workers]) {
            const { stdout } = await cluster.lab.ssh(
                host,
                "ls -d /usr/local/lib/kubeadm-ha-staged /var/lib/kubeadm-ha/upgrade* 2>/dev/null; true",
            );
            assert.equal(stdout, "", host);
        }
        assert.deepEqual(cluster.stack.plan(), []);
    });

    function cuts(points: [host: string, step: string, words: string][]): void {
        for (const [host, step, words] of points) {
            it(`interrupts ${step} on ${host} after "${words}"`, async () => {
                cluster.declare(to);
                await cluster.upCutOff(host, step, words);
            });
        }
    }
});
