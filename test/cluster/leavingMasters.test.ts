import { strict as assert } from "node:assert";
import { setTimeout as sleep } from "node:timers/promises";
import { placeFiles, podmanNetwork } from "../support/lab/foreignFiles";
import { cluster, describePart } from "../support/lab/parts";

describePart("removing masters", { hosts: ["m1", "m2", "m3", "m4", "m5", "w1"] }, () => {
    let filesAreKept: () => Promise<void>;

    it("removes two of five masters, including the first one, without failed requests", () => remove("m1", "m2"));

    it("shrinks from three masters to one without failed requests", () => remove("m3", "m4"));

    it("detects in the test clients that an acknowledged write is lost", () =>
        assert.rejects(
            cluster.underWrites(async (writer) => {
                writer.pretendWrite();
                await sleep(2000);
            }),
            /a watch delivered \d+ after \d+/,
        ));

    it("does not initialize again after the first master left, in the change to the plugin", async () => {
        cluster.change({ ...cluster.withPlugin(), protect: false });
        await upWithoutBrokenWatches({});
        await cluster.areClean(["m1", "m2"]);
    });

    it("grows to three masters on reused hosts without failed requests or broken watches", async () => {
        const files = ["/etc/kubernetes/manifests/.kube-vip.yaml", "/var/lib/cni/networks/podman/last_reserved_ip.0"];
        filesAreKept = await placeFiles(cluster.lab, "m1", ...files, podmanNetwork);
        await upWithoutBrokenWatches({ m1: {}, m2: {} });
    });

    it("passes kubeadm's end-to-end suite after nodes have left", () => cluster.passesSuite());

    it("destroys the cluster without any API server, and leaves only the files of other programs", async () => {
        for (const name of cluster.masters) {
            await cluster.lab.ssh(name, "rm /etc/kubernetes/manifests/*.yaml; pkill -9 -x 'kube-apiserver|etcd'; true");
        }
        cluster.destroy();
        await cluster.areClean(cluster.masters);
        await filesAreKept();
    });

    async function upWithoutBrokenWatches(entries): Promise<void> {
        const { watchBreaks } = await cluster.underWrites(() => cluster.upWithHosts(entries), "m5");
        assert.deepEqual(watchBreaks, []);
        await cluster.isSettled();
    }

    /**
     * Checks that only watches at removed masters break, and only when their API servers end, not when the load
     * balancer changes.
     */
    async function remove(...gone: string[]): Promise<void> {
        const entries = Object.fromEntries(gone.map((name) => [name, null]));
        const { watchBreaks } = await cluster.underWrites(() => cluster.upWithHosts(entries), "m5");
        const apiServersEnded = await Promise.all(
            gone.map((name) => cluster.timeOf(name, "leave", "stops its API server")),
        );
        const early = watchBreaks.filter((time) => Date.parse(time) < Math.min(...apiServersEnded));
        assert.deepEqual(early, [], `watches that ended before any API server did (${apiServersEnded})`);
        for (const name of gone) {
            const { stdout } = await cluster.lab.ssh(name, "grep 'move-leader' /var/log/kubeadm-ha/leave.log || true");
            assert.equal(stdout, "", "etcd did not hand its leadership over when it was asked by HTTP, as is quicker");
        }
        await cluster.hasItsHosts();
    }
});
