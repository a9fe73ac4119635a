import { cluster, describePart } from "../support/lab/parts";
import { lastRelease, updateUnderClients } from "../support/lab/update";

const needs = { application: true, createdBy: lastRelease, settings: () => cluster.withPlugin() };

describePart("update of kubeadm-ha from its last release, with the plugin", needs, () => {
    it("keeps the Nodes and the application's pods, without failed requests", () => updateUnderClients(cluster));
});
