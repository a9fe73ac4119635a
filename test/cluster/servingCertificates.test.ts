import { showsLogs } from "../support/configs/servingCertificates";
import { cluster, describePart } from "../support/lab/parts";

// With the profile, kubelets ask for these certificates, and API servers accept no others.
const needs = { hosts: ["m1", "w1", "w2"], settings: () => ({ profile: "cis" as const }) };

describePart("kubelet serving certificates signed by the cluster", needs, () => {
    it("are issued when the cluster is created", async () => {
        await cluster.lab.ssh("m1", "grep kubelet-certificate-authority /etc/kubernetes/manifests/kube-apiserver.yaml");
        allShowLogs();
        await cluster.isSettled();
    });

    it("are issued to new nodes", async () => {
        await cluster.keepOnly(["m1", "w3"]);
        cluster.up();
        await cluster.hasItsHosts();
        allShowLogs();
    });

    it("are replaced if they were deleted", async () => {
        for (const node of ["m1", "w3"]) {
            await cluster.lab.ssh(node, "rm /var/lib/kubelet/pki/kubelet-server-*; systemctl restart kubelet");
        }
        cluster.renewCertificates();
        allShowLogs();
    });

    function allShowLogs(): void {
        for (const node of [...cluster.masters, ...cluster.workers]) {
            showsLogs(cluster, node);
        }
    }
});
