import { strict as assert } from "node:assert";
import { withExternalEtcd } from "../support/lab/externalEtcd";
import { cluster, describePart } from "../support/lab/parts";
import { labHost } from "../support/lab/userCluster";

describePart("members of an external etcd", withExternalEtcd(["m2", "m3", "w1"]), () => {
    it("removes a member whose join was interrupted, if its host is taken out again", async () => {
        await cluster.add("e4");
        await cluster.upCutOff(labHost("e4"), "join-etcd", "joins etcd as a learner");
        cluster.upWithHosts({ e4: null });
        await cluster.hasItsHosts();
    });

    it("grows from three etcd members to five without failed requests", async () => {
        await cluster.add("e4", "e5");
        await cluster.underWrites(() => cluster.up());
        await cluster.hasItsHosts();
    });

    it("refuses to remove an unreachable etcd member that is not marked lost", async () => {
        const before = await cluster.etcdMembers("e2");
        // The host stays up, or the run would stop before its first step.
        await cluster.lab.ssh("e1", "systemctl stop kubelet && crictl stop $(crictl ps --name '^etcd$' --quiet)");
        cluster.upFails(cluster.hostsWith({ e1: null }), /should leave etcd, but does not answer/);
        assert.deepEqual(await cluster.etcdMembers("e2"), before);
    });

    it("shrinks from five etcd members, one of them lost, while settings change, without failed requests", async () => {
        await cluster.lab.crash("e1");
        useAllMembers();
        const changes = cluster.kubeadmWith({ kubeletConfiguration: { maxPods: 99 } });
        await cluster.underWrites(() => cluster.upWithHosts({ e1: { lost: true }, e5: null }, changes));
        cluster.upWithHosts({ e1: null });
        await cluster.hasItsHosts();
    });

    it("refuses a lost member's host that is back", async () => {
        await cluster.lab.start("e1");
        cluster.upFails(
            cluster.hostsWith({ e1: {} }),
            /etcd has removed the member of this host.*what to do: set 'reset: true' on it/s,
        );
    });

    it("lets that host replace another lost member with 'reset: true', without failed requests", async () => {
        await cluster.lose(labHost("e4"));
        useAllMembers();
        await cluster.underWrites(() => cluster.upWithHosts({ e1: { reset: true }, e4: { lost: true } }));
        cluster.upWithHosts({ e1: {}, e4: null });
        await cluster.isSettled();
    });

    it("does not initialize etcd again if its hosts and the masters change their order", async () => {
        const etcd = { ...cluster.externalEtcd, hosts: [...cluster.externalEtcd.hosts].reverse() };
        cluster.change({ etcd, masters: [...cluster.settings.masters].reverse() });
        await cluster.underWrites(() => cluster.up());
        await cluster.isSettled();
    });

    /**
     * The first request that an API server sends to a dead member waits for up to 40 s (keepalive of its etcd client). It
     * sends its requests to one member after another.
     */
    function useAllMembers(): void {
        const reads = Array(2 * cluster.members.length).fill("kube-root-ca.crt");
        for (const master of cluster.masters) {
            const server = `--server=https://${cluster.addressOf(master)}:6443`;
            cluster.kubectl("get", "configmaps", ...reads, server, "--request-timeout=60s");
        }
    }
});
