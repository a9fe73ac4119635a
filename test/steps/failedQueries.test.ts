import { strict as assert } from "node:assert";
import { assertRefused } from "../support/steps/checks";
import type { Cluster } from "../support/steps/cluster";
import { oneMaster, onStacked, preparedMaster, situation, stackedCluster } from "../support/steps/situations";
import { commandStep } from "../support/steps/steps";

/** Makes the calls of a program fail whose arguments match a pattern of the shell. */
function failCalls(cluster: Cluster, host: string, program: string, pattern = "*"): void {
    cluster.shell(
        host,
        `standIn=$(<"$(command -v ${program})")
        printf '%s\\n' "\${standIn%%$'\\n'*}" 'case $* in ${pattern}) exit 1 ;; esac' "$standIn" >/usr/local/bin/${program}
        chmod +x /usr/local/bin/${program}`,
    );
}

describe("the step snapshot", () => {
    const snapshot = commandStep("m1", "snapshot");
    const taken = (cluster: Cluster) => cluster.shell("m1", "find /var/lib/kubeadm-ha -name '*.db' | wc -l");

    it("takes one although crictl's settings name another socket", async () => {
        const cluster = await oneMaster();
        cluster.shell("m1", "echo 'runtime-endpoint: unix:///run/other.sock' >/etc/crictl.yaml");
        await cluster.run(snapshot);
        assert.equal(taken(cluster), "1");
    });

    for (const call of ["pods", "ps"]) {
        it(`fails if 'crictl ${call}' fails`, async () => {
            const cluster = await oneMaster();
            failCalls(cluster, "m1", "crictl", `${call}*`);
            await assertRefused(cluster, [snapshot], /crictl cannot list the containers/);
        });
    }

    it("fails if the member does not run", async () => {
        const cluster = await oneMaster();
        cluster.switchOff("m1");
        await assertRefused(cluster, [snapshot], /its etcd member does not run/);
    });

    it("takes none if the member has no quorum, and so may lack writes", async () => {
        const cluster = await stackedCluster();
        cluster.switchOff("m2", "m3");
        assert.match((await cluster.attempt(snapshot)).stderr, /failed: .*may lack the latest writes/);
        assert.equal(taken(cluster), "0");
    });

    it("stays due at the end of a run until it is stored", async () => {
        const cluster = await oneMaster();
        const atEnd = (order: string) => ({
            ...snapshot,
            input: async (printed) => ({ ...(await snapshot.input(printed)), args: [order] }),
        });
        const isDue = () => cluster.host("m1").has("var/lib/kubeadm-ha/snapshots/due");
        cluster.shell("m1", "echo 'exit 1' >/etc/kubeadm-ha/snapshot-store.conf");
        assert.equal((await cluster.attempt(atEnd("store"))).status, 1);
        assert.deepEqual([taken(cluster), isDue()], ["1", true]);
        await cluster.run(atEnd("keep"));
        assert.deepEqual([taken(cluster), isDue()], ["2", false]);
    });

    it("does nothing on a host that has not joined", async () => {
        assert.match(await (await oneMaster()).run(commandStep("m2", "snapshot")), /has no etcd member/);
    });

    it("fails if it cannot tell which encryption keys the snapshot needs", async () => {
        const cluster = await oneMaster();
        failCalls(cluster, "m1", "crictl", "*/registry/namespaces/*");
        assert.match((await cluster.attempt(snapshot)).stderr, /failed: .*encryption keys/);
    });

    it("keeps the snapshot and fails, if it cannot tell whether this member has to upload it", async () => {
        const cluster = await oneMaster();
        cluster.shell("m1", "touch /etc/kubeadm-ha/snapshot-store.conf");
        failCalls(cluster, "m1", "curl", "*/metrics");
        assert.match((await cluster.attempt(snapshot)).stderr, /failed: .*whether it is the leader/);
        assert.equal(taken(cluster), "1");
    });
});

describe("a query that fails", () => {
    const twoMasters = situation(oneMaster, (cluster) => cluster.run(...onStacked("m2", "join")));

    it("does not mean that the control plane has stopped for a restore", async () => {
        const cluster = await oneMaster();
        failCalls(cluster, "m1", "crictl");
        const { stderr } = await cluster.attempt(commandStep("m1", "stop-control-plane"));
        assert.match(stderr, /failed: .*the control plane has ended/);
    });

    it("does not let a reset retain a copy of a running etcd", async () => {
        const cluster = await oneMaster();
        failCalls(cluster, "m1", "crictl");
        const { stderr } = await cluster.attempt(commandStep("m1", "reset"));
        assert.ok(!cluster.host("m1").has("var/lib/kubeadm-ha/retained"), stderr);
        assert.match(stderr, /failed: the control plane .* could not be stopped/);
    });

    it("does not let a reset remove the files of other programs without a copy", async () => {
        const cluster = await oneMaster();
        cluster.shell("w1", "mkdir -p /etc/cni/net.d; echo mine >/etc/cni/net.d/mine.conf");
        // GNU tar on a full disk.
        cluster.shell("w1", `printf '#!/bin/sh\\n: >"$3"; exit 2' >/usr/local/bin/tar; chmod +x /usr/local/bin/tar`);
        const { stderr } = await cluster.attempt(commandStep("w1", "reset"));
        assert.ok(cluster.host("w1").has("etc/cni/net.d/mine.conf"), stderr);
        assert.match(stderr, /failed: the files of other programs could not be saved/);
    });

    it("does not let a recovery split an etcd that has a quorum", async () => {
        const cluster = await twoMasters();
        failCalls(cluster, "m1", "curl", "*/metrics");
        const recover = commandStep("m1", "recover", () => ({ "recover.conf": { GONE: "m2" } }));
        await assertRefused(cluster, [recover], /etcd still has a quorum/);
    });

    it("does not let the initialization skip the patch of CoreDNS", async () => {
        const cluster = await preparedMaster();
        failCalls(cluster, "m1", "kubectl", "*get?deployment?coredns*");
        assert.match((await cluster.attempt(onStacked("m1", "found")[0])).stderr, /failed: .*CoreDNS/);
    });
});
