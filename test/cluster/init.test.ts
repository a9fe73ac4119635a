import { strict as assert } from "node:assert";
import { withoutResources } from "../support/engine/earlierState";
import { cluster, describePart } from "../support/lab/parts";

describePart("interrupted cluster initialization", { hosts: ["m1", "m2"], creates: true }, () => {
    const entries = (...names: string[]) => names.map((name) => ({ name, host: cluster.addressOf(name) }));
    /** State that the killed engine has left. */
    let withRecord: string;

    it("does not initialize a second cluster, even if the state has no record of the first host", async () => {
        cluster.change({ protect: false });
        await interrupt("m1", "initializes the cluster (kubeadm init)", /-init-host$/);
        cluster.change({ masters: entries("m2", "m1") });
        cluster.upFails(
            {},
            /m2: step found failed: the cluster exists already: m1 \(10\.\S+:6443\) answers with a certificate of this cluster's CA/,
            /what to do: set 'initMaster: m1', then run 'pulumi up' again/,
        );
        await isNoMaster("m2");
    });

    it("does not initialize the cluster on another host while a listed master is unreachable", async () => {
        // SSH keeps working, or the run would stop before its first step.
        const rule = `INPUT --source ${cluster.addressOf("m2")} --protocol tcp --dport 6443 --jump DROP`;
        await cluster.lab.ssh("m1", `iptables --insert ${rule}`);
        cluster.upFails({}, /m2: step found failed: m1 \(10\.\S+:6443\) does not answer, so it cannot be known/);
        await isNoMaster("m2");
        await cluster.lab.ssh("m1", `iptables --delete ${rule}`);
    });

    it("resumes on the host that the state records, in any order of the masters", async () => {
        cluster.stack.import(withRecord);
        assert.match(cluster.up(), /m1: is a master of the cluster already/);
        await cluster.isSettled();
    });

    for (const initMaster of ["m1", undefined]) {
        it(`finds the cluster on ${initMaster ? "initMaster" : "any master"} if the state has no record of it`, async () => {
            cluster.stack.import(withoutResources(cluster.stack.export(), /-(init-host|first-master-found)$/));
            await cluster.underWrites(() => cluster.up({ initMaster }));
            cluster.change({ initMaster: undefined });
            await cluster.isSettled();
        });
    }

    it("does not initialize external etcd twice, and resumes on the recorded host", async () => {
        cluster.stack.destroyOrThrow();
        await cluster.keepOnly(["m1", "e1", "e2"]);
        await interrupt("e1", "initializes etcd", /-etcd-init-host$/);
        cluster.change({ etcd: { topology: "external", hosts: entries("e2", "e1") } });
        cluster.upFails(
            {},
            /e2: step found-etcd failed: the cluster exists already: e1 \(10\.\S+:2379\) answers with/,
            /what to do: set 'etcd\.initHost: e1'/,
        );
        await isNoMaster("e2");
        cluster.stack.import(withRecord);
        const output = cluster.up();
        assert.match(output, /e1: is a member of etcd/);
        assert.doesNotMatch(output, /e1: joins etcd/);
        await cluster.isSettled();
    });

    it("initializes the cluster on the host in initMaster if the recorded one is lost", async () => {
        cluster.stack.destroyOrThrow();
        cluster.change({ etcd: undefined, masters: entries("m2", "m1"), protect: undefined });
        await cluster.upKilled("m2: initializes the cluster (kubeadm init)");
        await cluster.lose("m2", "e1", "e2");
        cluster.change(cluster.hostsWith({ m2: { lost: true } }));
        cluster.upFails({}, /m1: step found failed: the stack's state records that m2 initializes the cluster/);
        cluster.up({ initMaster: "m1" });
        cluster.clearPendingCreates();
        cluster.upWithHosts({ m2: null }, { initMaster: undefined });
        await cluster.isSettled();
    });

    /** Kills the engine, waits for the step, which continues without it, and takes the host's record out of the state. */
    async function interrupt(host: string, words: string, record: RegExp): Promise<void> {
        await cluster.upKilled(`${host}: ${words}`);
        await cluster.lab.ssh(host, "timeout 180 sh -c 'until [ -s /var/lib/kubeadm-ha/joined ]; do sleep 1; done'");
        withRecord = cluster.stack.export();
        cluster.stack.import(withoutResources(withRecord, record));
    }

    async function isNoMaster(host: string): Promise<void> {
        const { stdout } = await cluster.lab.ssh(host, "ls /etc/kubernetes/manifests /var/lib/etcd 2>/dev/null; true");
        assert.doesNotMatch(stdout, /yaml|member/);
    }
});
