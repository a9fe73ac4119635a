import { strict as assert } from "node:assert";
import { cluster, describePart } from "../support/lab/parts";

describePart("hosts that differ from Pulumi's state", { hosts: ["m1", "w1"] }, () => {
    it("get their Node back if somebody has deleted it, even with 'reset: true'", async () => {
        cluster.kubectl("delete", "node", "w1");
        const output = cluster.upWithHosts({ w1: { reset: true } });
        assert.match(output, /w1: the cluster has no Node w1 any more: restarts kubelet, which creates it/);
        assert.doesNotMatch(output, /removes what an earlier cluster left/);
        cluster.upWithHosts({ w1: {} });
        await cluster.hasItsHosts();
    });

    it("are not left outside the cluster silently if 'reset: true' wipes them", async () => {
        await cluster.lab.ssh("w1", "systemctl stop kubelet");
        cluster.kubectl("delete", "node", "w1");
        cluster.change(cluster.hostsWith({ w1: { reset: true } }));
        const { status, output } = cluster.stack.up();
        const advice = /let it join again: pulumi up (--replace) '(.+)'/.exec(output);
        assert.ok(status !== 0 && advice, output);
        cluster.stack.upOrThrow(...advice.slice(1));
        await cluster.isSettled();
    });

    it("leave etcd if they are removed after their join has failed", async () => {
        const obstacle = "/var/lib/kubeadm-ha/joined.tmp"; // the last file that a join writes
        await cluster.lab.up(["m2"]);
        await cluster.lab.ssh("m2", `mkdir -p ${obstacle}`);
        cluster.upFails(cluster.hostsWith({ m2: {} }), /m2: step join failed/);
        assert.deepEqual(await cluster.etcdMembers("m1"), ["m1 started", "m2 started"]);
        cluster.up();
        await cluster.hasItsHosts();
        await cluster.lab.ssh("m2", `rmdir ${obstacle}`);
        cluster.upWithHosts({ m2: {}, w1: {} });
        await cluster.hasItsHosts();
    });
});
