import { strict as assert } from "node:assert";
import { merge } from "../../config/defaults/merge";
import type { ClusterConfig } from "../../config/schema/cluster";
import { LabCluster } from "../support/lab/labCluster";
import { loseState, recoverAndUp, runningOn } from "../support/lab/lostState";

describe("a cluster with external etcd and 'runner: command' whose state is lost @long", function () {
    this.timeout(600_000);
    this.bail(true);

    const kubeadm = { kubeletConfiguration: { maxPods: 77 } };
    let cluster: LabCluster;

    before(async () => {
        cluster = new LabCluster("lostetcd");
        cluster.runner = "command";
        await cluster.lab.up(["lb", "m1", "e1", "e2"]);
        declare(["e1"]);
        cluster.stack.upOrThrow();
    });
    after(() => cluster?.remove());

    it("is taken into an empty stack, which applies a setting that the lost one had not applied yet", async () => {
        const running = await runningOn(cluster, ["m1"]);
        await cluster.underWrites(() => {
            loseState(cluster.stack);
            declare(["e1"], { kubeadm });
            assert.match(recoverAndUp(cluster.stack), /The key of etcd's CA was lost/);
        });
        assert.deepEqual(await runningOn(cluster, ["m1"]), running);
        assert.match((await cluster.lab.ssh("m1", "cat /var/lib/kubelet/config.yaml")).stdout, /^maxPods: 77$/m);
        assert.deepEqual(cluster.stack.plan(), []);
    });

    it("gets a new member of etcd once a new CA signs", async () => {
        declare(["e1", "e2"], { kubeadm });
        assert.match(cluster.stack.up().output, /is e2, which needs a new certificate.*Rotate the CAs/s);
        declare(["e1"], { kubeadm, pki: { rotate: "trust" } });
        cluster.stack.upOrThrow();
        declare(["e1", "e2"], { kubeadm, pki: { rotate: "sign" } });
        assert.doesNotMatch(cluster.stack.upOrThrow().output, /was lost/);
        assert.deepEqual(await cluster.etcdMembers("e2"), ["e1 started", "e2 started"]);
        assert.deepEqual(cluster.readyNodes(), ["m1"]);
    });

    function declare(members: string[], changes: Partial<ClusterConfig> = {}): void {
        const hosts = members.map((name) => ({ name, host: cluster.lab.host(name).address }));
        const config = cluster.config(["m1"], [], {
            etcd: { topology: "external", hosts },
            network: { cni: "flannel" },
        });
        cluster.stack.configure({ cluster: merge(config, changes) as ClusterConfig });
    }
});
