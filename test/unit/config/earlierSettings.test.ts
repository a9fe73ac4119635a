import { strict as assert } from "node:assert";
import {
    initConfiguration,
    upgradeConfiguration,
    workerJoinConfiguration,
} from "../../../components/hostFiles/kubeadmConfiguration";
import { planCluster } from "../../../config/clusterPlan";
import type { ClusterConfig } from "../../../config/schema/cluster";
import { externalCa, smallCluster } from "../../support/configs/examples";

describe("settings that a cluster of an earlier version can have", () => {
    const warningsOf = (changes: Partial<ClusterConfig>): string[] => planCluster(smallCluster(changes)).warnings;

    it("warns of patches for etcd if the masters do not run it", () => {
        const kubeadm = { patches: { "etcd.yaml": "spec: {}", "kube-apiserver.yaml": "spec: {}" } };
        const patched = { kubeadm, masters: [{ name: "m1", host: "192.0.2.11", kubeadm }] };
        const hosts = [{ name: "e1", host: "192.0.2.31" }];
        assert.deepEqual(warningsOf({ ...patched, etcd: { topology: "external", hosts } }), [
            'cluster.kubeadm.patches["etcd.yaml"]: has no effect, because etcd does not run on the masters',
            'cluster.masters[0].kubeadm.patches["etcd.yaml"]: has no effect, because etcd does not run on the masters',
        ]);
        assert.deepEqual(warningsOf(patched), []);
    });

    it("warns of a name that an external CA may refuse", () => {
        const workers = [52, 53].map((length) => ({ name: "w".repeat(length), host: `192.0.2.${length}` }));
        const warnings = warningsOf({ workers, pki: { external: externalCa } });
        assert.match(warnings.join("\n"), /^cluster\.workers\[1\]\.name: has 53 characters; .* more than 52.*$/);
        assert.deepEqual(warningsOf({ workers }), []);
    });

    it('warns of the preflight error "all", and passes only the other names to kubeadm', () => {
        const nodeRegistration = { ignorePreflightErrors: ["All", "Mem"] };
        const plan = planCluster(
            smallCluster({
                kubeadm: { ignorePreflightErrors: ["all", "Mem"] },
                workers: [{ name: "w1", host: "192.0.2.21", kubeadm: { nodeRegistration } }],
            }),
        );
        assert.deepEqual(
            plan.warnings.map((warning) => warning.split(";")[0]),
            [
                'cluster.kubeadm.ignorePreflightErrors: "all" has no effect',
                'cluster.workers[0].kubeadm.nodeRegistration.ignorePreflightErrors: "all" has no effect',
            ],
        );
        for (const text of [
            initConfiguration(plan, plan.masters[0]),
            upgradeConfiguration(plan, plan.masters[0], "master"),
            workerJoinConfiguration(plan, plan.workers[0]),
        ]) {
            assert.match(text, /- Mem$/m);
            assert.doesNotMatch(text, /- all$/im);
        }
    });

    it("accepts kubeadm's folder of static pods with a slash at its end", () => {
        const kubeletConfiguration = { staticPodPath: "/etc/kubernetes/manifests/" };
        assert.deepEqual(warningsOf({ kubeadm: { kubeletConfiguration } }), []);
    });
});
