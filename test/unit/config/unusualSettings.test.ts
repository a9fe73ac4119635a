import { strict as assert } from "node:assert";
import { planCluster } from "../../../config/clusterPlan";
import type { ClusterConfig } from "../../../config/schema/cluster";
import { smallCluster } from "../../support/configs/examples";

describe("unusual settings", () => {
    const warningsOf = (changes: Partial<ClusterConfig>): string[] => planCluster(smallCluster(changes)).warnings;

    it("refuses patches for etcd if the masters do not run it", () => {
        const kubeadm = { patches: { "etcd.yaml": "spec: {}", "kube-apiserver.yaml": "spec: {}" } };
        const patched = { kubeadm, masters: [{ name: "m1", host: "192.0.2.11", kubeadm }] };
        const hosts = [{ name: "e1", host: "192.0.2.31" }];
        assert.throws(
            () => warningsOf({ ...patched, etcd: { topology: "external", hosts } }),
            /2 mistakes.*cluster\.kubeadm\.patches\["etcd\.yaml"\]: has no effect.*masters\[0\]\.kubeadm\.patches\["etcd\.yaml"\]: has no effect/s,
        );
        assert.deepEqual(warningsOf(patched), []);
    });

    it('refuses the preflight error "all"', () => {
        const nodeRegistration = { ignorePreflightErrors: ["All", "Mem"] };
        const workers = [{ name: "w1", host: "192.0.2.21", kubeadm: { nodeRegistration } }];
        for (const changes of [{ workers }, { kubeadm: { ignorePreflightErrors: ["all"] } }]) {
            assert.throws(() => warningsOf(changes), /ignorePreflightErrors\[0\]: .*is not supported; name each error/);
        }
    });

    it("accepts kubeadm's folder of static pods with a slash at its end", () => {
        const kubeletConfiguration = { staticPodPath: "/etc/kubernetes/manifests/" };
        assert.deepEqual(warningsOf({ kubeadm: { kubeletConfiguration } }), []);
    });
});
