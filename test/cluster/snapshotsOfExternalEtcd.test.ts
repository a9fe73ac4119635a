import { strict as assert } from "node:assert";
import { S3Server } from "../../lab/s3Server";
import { members, withExternalEtcd } from "../support/lab/externalEtcd";
import { cluster, describePart } from "../support/lab/parts";

describePart("snapshots of an external etcd", withExternalEtcd(["m2", "w1"]), () => {
    let snapshot: string;

    before(async () => {
        await cluster.lab.up(["lb2"]);
        const server = await S3Server.start(cluster.lab, "lb2");
        cluster.secrets.s3SecretAccessKey = server.secretAccessKey;
        cluster.up({ snapshots: { s3: server.settings } });
    });

    it("restore lost objects, and the other members, masters and workers join again", async () => {
        cluster.kubectl("create", "configmap", "kept", "--from-literal=written=before");
        snapshot = uploadSnapshot();
        await cluster.add("m1", "w2");
        cluster.up();
        cluster.kubectl("create", "configmap", "later");
        cluster.kubectl("delete", "configmap", "kept");
        cluster.recover("--snapshot", snapshot);
        assertRestored();
        // The snapshot has no Node of this master.
        assert.match(cluster.kubectl("get", "node", "m1", "--output=jsonpath={.spec.taints}"), /control-plane/);
        cluster.stack.upOrThrow("--refresh");
        await cluster.isSettled();
        assertRestored();
    });

    it("leave a cluster that passes kubeadm's end-to-end suite", () => cluster.passesSuite());

    it("are not needed if only the masters were lost: new ones continue with the data in etcd", async () => {
        const uids = () =>
            cluster.kubectl("get", "pods", "--selector=app=kept", "--output=jsonpath={.items[*].metadata.uid}");
        cluster.kubectl("create", "deployment", "kept", "--image=registry.k8s.io/pause:3.10.2", "--replicas=2");
        cluster.kubectl("rollout", "status", "deployment/kept", "--timeout=120s");
        const before = uids();
        await cluster.lose("m1", "m2");
        assert.match(cluster.recover("--all-lost"), /etcd runs, so no data is lost/);
        await cluster.lab.up(["m1", "m2"]);
        cluster.up();
        await cluster.isSettled();
        assert.equal(uids(), before);
        assertRestored();
    });

    it("bring the cluster back after all hosts of etcd were lost", async () => {
        await cluster.lose(...members);
        cluster.recover("--all-lost", "--snapshot", snapshot);
        await cluster.lab.up(members);
        cluster.up();
        assertRestored();
        await cluster.isSettled();
    });

    /** Each member names its snapshot after the second in which it begins, and only the leader uploads its own. */
    function uploadSnapshot(): string {
        const { status, stdout, stderr } = cluster.stack.command("snapshot");
        const name = /^(\S+) +\(S3\)/m.exec(stdout)?.[1];
        assert.ok(status === 0 && name, stdout + stderr);
        return name;
    }

    function assertRestored(): void {
        const names = cluster.kubectl("get", "configmaps", "--output=name").split("\n");
        assert.ok(names.includes("configmap/kept") && !names.includes("configmap/later"), names.join());
    }
});
