import { strict as assert } from "node:assert";
import { cluster, describePart } from "../support/lab/parts";
import { lastRelease, updateUnderClients } from "../support/lab/update";
import { from } from "../support/lab/upgradeCluster";

const needs = { application: true, createdBy: lastRelease, version: from };

describePart("update of kubeadm-ha from its last release", needs, () => {
    it("keeps the Nodes and the application's pods, without failed requests", () => updateUnderClients(cluster));

    it("is watched by a client that notices an outage of the application", async () => {
        const rule = "OUTPUT --protocol tcp --dport 8080 --match conntrack --ctstate DNAT --jump REJECT";
        const outage = () => cluster.lab.ssh("w1", `iptables --insert ${rule}; sleep 3; iptables --delete ${rule}`);
        await assert.rejects(cluster.application.serves(outage), /ECONNREFUSED/);
    });
});
