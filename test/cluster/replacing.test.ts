import { strict as assert } from "node:assert";
import { setTimeout as sleep } from "node:timers/promises";
import { placeFiles, podmanNetwork } from "../support/lab/foreignFiles";
import { cluster, describePart } from "../support/lab/parts";

describePart("replacing a lost master", { hosts: ["m1", "m2", "m3", "w1"] }, () => {
    it("is not done by 'recover' while two of three masters run", async () => {
        await cluster.lab.crash("m2");
        await sleep(15_000); // etcd may have to elect a leader
        await changesNothing(() => {
            const { status, output } = cluster.stack.recover("m1");
            assert.match(output, /etcd has a quorum \(answering members: m1, m3; ready API servers: /);
            assert.equal(status, 1);
        });
    });

    it("asks for 'lost: true' if the entry of an unreachable master is deleted", () =>
        changesNothing(() =>
            cluster.upFails(
                cluster.hostsWith({ m2: null }),
                /m2 does not answer.*put its entry back with 'lost: true'/s,
            ),
        ));

    it("refuses to remove a running master if etcd would lose its quorum", () =>
        changesNothing(() =>
            cluster.upFails(
                cluster.hostsWith({ m3: null }),
                /without m3 etcd would lose its quorum: of the 2 masters that stay, 1 are healthy and 2 are needed/,
            ),
        ));

    it("refuses to add a master until the unreachable one is marked lost", async () => {
        await cluster.add("m4");
        await changesNothing(() =>
            cluster.upFails(
                {},
                /accepts no new member while one is down, and the member of m2 does not answer.*'lost: true'/s,
            ),
        );
    });

    it("replaces a lost master in one run, and removes its etcd member first", async () => {
        cluster.noticesLossOf("m2");
        await cluster.underWrites(() => cluster.upWithHosts({ m2: { lost: true } }), "m3");
        await cluster.hasItsHosts();
        cluster.upWithHosts({ m2: null });
        await cluster.isSettled();
    });

    it("takes the removed host, and one of another cluster, with 'reset: true'", async () => {
        await cluster.add("m2", "m5");
        await placeFiles(cluster.lab, "m5", podmanNetwork, "/etc/kubernetes/manifests/kube-apiserver.yaml");
        // On a node of another cluster, nothing tells the files of other programs from that cluster's.
        assert.match(
            cluster.upWithHosts({ m2: { reset: true }, m5: { reset: true } }),
            /m5: removes these files, with a backup in .*87-podman/,
        );
        await cluster.hasItsHosts();
        const { stdout } = await cluster.lab.ssh("m5", "tar -xOPf /var/lib/kubeadm-ha/removed-files.tar");
        assert.equal(stdout, "precious\n");
    });

    async function changesNothing(attempt: () => void): Promise<void> {
        const server = `--server=https://${cluster.addressOf("m1")}:6443`;
        const state = async () => [
            await cluster.etcdMembers("m1"),
            await cluster.backEnds(),
            cluster.kubectl(server, "get", "nodes", "--output=name"),
        ];
        const before = await state();
        attempt();
        assert.deepEqual(await state(), before);
    }
});
