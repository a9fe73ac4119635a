import { strict as assert } from "node:assert";
import { cluster, describePart } from "../support/lab/parts";

describePart("recovery from a lost quorum", { hosts: ["m1", "m2", "m3", "w1"] }, () => {
    const data = () => [cluster.uid(), cluster.kubectl("get", "configmap", "latest", "--output=json")];
    let before: string[];

    it("recovers all data from the only remaining master, even if it is not the first one", async () => {
        cluster.kubectl("create", "configmap", "latest", "--from-literal=written=before");
        before = data();
        // A member saves that an entry is committed together with the next one.
        await cluster.etcdctl("m3", "put /next entry");
        await cluster.lose("m1");
        await cluster.lab.crash("m2");
        const hasNoLeader = "curl --silent 127.0.0.1:2381/metrics | grep 'has_leader 0'";
        await cluster.lab.ssh("m3", `for _ in $(seq 30); do ${hasNoLeader} && break; sleep 1; done`);
        assert.match(cluster.stack.status().output, /etcd has no quorum/);
        await cluster.lab.crash("m3");
        await cluster.lab.start("m3");
        cluster.recover("--from", "m3");
        assert.deepEqual(await cluster.etcdMembers("m3"), ["m3 started"]);
        assert.equal(cluster.kubectl("get", "nodes", "--output=name"), "node/m3\nnode/w1");
        assert.deepEqual(data(), before);
    });

    it("returns to three masters in one 'pulumi up': one reinstalled, one with a new name", async () => {
        await cluster.add("m1", "m4");
        cluster.upWithHosts({ m2: null });
        await cluster.isSettled();
        assert.deepEqual(data(), before);
    });

    it("refuses a master that returns with its old disk", async () => {
        await cluster.lab.start("m2");
        cluster.upFails(
            cluster.hostsWith({ m2: {} }),
            /this host was node m2 of the cluster, and the cluster has removed it/,
        );
        await cluster.hasItsHosts();
    });

    it("lets it replace another master in one run with 'reset: true', without failed requests", async () => {
        await cluster.underWrites(() => cluster.upWithHosts({ m2: { reset: true }, m4: null }), "m3");
        await cluster.hasItsHosts();
        assert.deepEqual(data(), before);
    });
});
