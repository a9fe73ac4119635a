import { cluster, describePart } from "../support/lab/parts";
import { lastRelease, updateUnderClients } from "../support/lab/update";

const needs = { application: true, createdBy: lastRelease, hosts: ["m1", "m2", "m3", "w1", "w2"] };

describePart("update of kubeadm-ha from its last release, with three masters", needs, () => {
    it("keeps the Nodes and the application's pods, without failed requests", () => updateUnderClients(cluster));
});
