import { strict as assert } from "node:assert";
import { cluster, describePart } from "../support/lab/parts";

describePart("kube-proxy of a running cluster", { application: true }, () => {
    const rulesOn = async (node) => {
        const list = "iptables-save | grep -o -m 1 KUBE-SVC; nft list tables | grep -o -m 1 kube-proxy; true";
        return (await cluster.lab.ssh(node, list)).stdout.trim();
    };

    it("changes from iptables to nftables, restarts no application, and leaves no old rule", async () => {
        assert.equal(await rulesOn("w1"), "KUBE-SVC");
        const containers = cluster.application.containers();
        // kube-proxy removes the old rules before it writes the new ones, so some connections may fail (docs/network.md).
        const { answered, failures } = await cluster.application.isAsked(() => {
            cluster.up(cluster.kubeadmWith({ kubeProxyConfiguration: { mode: "nftables" } }));
            cluster.kubectl("rollout", "status", "-n=kube-system", "daemonset/kube-proxy", "--timeout=180s");
            cluster.passesVerify();
        });
        assert.ok(failures.length < answered / 10, failures.join("\n"));
        for (const node of [...cluster.masters, ...cluster.workers]) {
            assert.equal(await rulesOn(node), "kube-proxy", node);
        }
        assert.equal(cluster.application.containers(), containers);
        await cluster.application.serves(() => cluster.isSettled());
    });
});
