import { strict as assert } from "node:assert";
import { usePackage } from "../support/engine/projects";
import { cluster, describePart } from "../support/lab/parts";
import { from } from "../support/lab/upgradeCluster";

const lastRelease = "147d3df";

const needs = { application: true, createdBy: lastRelease, version: from };

describePart("update of kubeadm-ha from its last release", needs, () => {
    it("keeps the Nodes and the application's pods, without failed requests", async () => {
        const nodes = () => cluster.kubectl("get", "nodes", "--output=jsonpath={.items[*].metadata.uid}");
        const before = [nodes(), cluster.application.containers()];
        usePackage(cluster.stack.folder);
        await cluster.underClients(() => assert.match(cluster.up(), /No host joins or leaves/));
        assert.deepEqual([nodes(), cluster.application.containers()], before);
        await cluster.isSettled();
    });

    it("is watched by a client that notices an outage of the application", async () => {
        const rule = "OUTPUT --protocol tcp --dport 8080 --match conntrack --ctstate DNAT --jump REJECT";
        const outage = () => cluster.lab.ssh("w1", `iptables --insert ${rule}; sleep 3; iptables --delete ${rule}`);
        await assert.rejects(cluster.application.serves(outage), /ECONNREFUSED/);
    });
});
