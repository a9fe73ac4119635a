import { strict as assert } from "node:assert";
import { cluster, describePart } from "../support/lab/parts";

describePart("recovery of lost objects", { hosts: ["m1", "m2", "w1"] }, () => {
    const create = (...names: string[]) => names.map((name) => cluster.kubectl("create", "configmap", `test-${name}`));
    const present = () => cluster.kubectl("get", "configmaps", "--output=name").match(/(?<=test-)\w+/g);
    /** The master on which the snapshot was restored. */
    let on: string;

    it("restores exactly the objects of a snapshot, and the other master and a newer worker join again", async () => {
        create("deleted", "kept");
        const snapshot = cluster.stack.takeSnapshot();
        create("later");
        await cluster.add("w2");
        cluster.up();
        cluster.kubectl("delete", "configmap", "test-deleted");
        const [uid, before] = [cluster.uid(), revision()];
        [, on] = /on (m\d), taken/.exec(cluster.recover("--snapshot", snapshot));
        assert.deepEqual(await cluster.etcdMembers(on), [`${on} started`]);
        assert.deepEqual([cluster.uid(), present()], [uid, ["deleted", "kept"]]);
        assert.ok(revision() > before + 100_000_000, "clients must not take old objects for new ones");
        cluster.stack.upOrThrow("--refresh");
        await cluster.isSettled();
        assert.deepEqual(present(), ["deleted", "kept"]);
    });

    it("saves the state before a restore, which can be restored as well, without Nodes that have left since", async () => {
        cluster.upWithHosts({ w2: null });
        const before = revision();
        const { stdout } = await cluster.lab.ssh(on, "ls /var/lib/kubeadm-ha/snapshots");
        cluster.recover("--snapshot", /replaced-\S+(?=\.db)/.exec(stdout)[0]);
        assert.deepEqual(present(), ["kept", "later"]);
        assert.ok(revision() > before);
        cluster.stack.upOrThrow("--refresh");
        await cluster.hasItsHosts();
    });

    function revision(): number {
        const list = JSON.parse(cluster.kubectl("get", "--raw", "/api/v1/namespaces/default/configmaps"));
        return Number(list.metadata.resourceVersion);
    }
});
