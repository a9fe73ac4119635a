import { strict as assert } from "node:assert";
import { withExternalEtcd } from "../support/lab/externalEtcd";
import { loseState, recoverAndUp, runningOn } from "../support/lab/lostState";
import { cluster, describePart } from "../support/lab/parts";
import { labHost } from "../support/lab/userCluster";

describePart("a cluster with external etcd whose state is lost", withExternalEtcd(["m2", "m3", "w1"]), () => {
    it("is taken into an empty stack, which applies a setting that the lost one had not applied yet", async () => {
        const running = await runningOn(cluster, cluster.masters);
        await cluster.underWrites(() => {
            loseState(cluster.stack);
            cluster.change(cluster.kubeadmWith({ kubeletConfiguration: { maxPods: 88 } }));
            assert.match(recoverAndUp(cluster.stack), /The key of etcd's CA was lost/);
        });
        assert.deepEqual(await runningOn(cluster, cluster.masters), running);
        assert.match((await cluster.lab.ssh("m2", "cat /var/lib/kubelet/config.yaml")).stdout, /^maxPods: 88$/m);
        await cluster.isSettled();
    });

    it("needs a new CA for a new member", async () => {
        await cluster.lab.up([labHost("e4")]);
        cluster.upFails(cluster.hostsWith({ e4: {} }), /is e4, which needs a new certificate.*Rotate the CAs/s);
    });
});
