import { strict as assert } from "node:assert";
import { etcdKubeletConfiguration } from "../../../components/hostFiles/etcdConfiguration";
import { initConfiguration } from "../../../components/hostFiles/kubeadmConfiguration";
import { type ClusterPlan, planCluster } from "../../../config/clusterPlan";
import { smallCluster } from "../../support/configs/examples";

describe("yes and no in the settings of kubelet and kube-proxy", () => {
    /** Unchecked, as for an adopted cluster. */
    function planWith(settings: Partial<ClusterPlan["kubeadm"]>): ClusterPlan {
        const plan = planCluster(smallCluster());
        return { ...plan, kubeadm: { ...plan.kubeadm, ...settings } };
    }

    it("become booleans where one stands", () => {
        const plan = planWith({
            kubeletConfiguration: { serializeImagePulls: "no", authentication: { anonymous: { enabled: "Off" } } },
            kubeProxyConfiguration: { ipvs: { strictARP: "yes" }, featureGates: { SomeGate: "on" } },
        });
        const lines = initConfiguration(plan, plan.masters[0]).split(/\n */);
        for (const line of ["serializeImagePulls: false", "enabled: false", "strictARP: true", "SomeGate: true"]) {
            assert.ok(lines.includes(line), line);
        }
        assert.match(etcdKubeletConfiguration(plan), /^serializeImagePulls: false$/m);
    });

    it("are checked as the booleans that kubeadm reads", () => {
        const planned = (serializeImagePulls: string): ClusterPlan =>
            planCluster(
                smallCluster({
                    kubeadm: {
                        kubeletConfiguration: { serializeImagePulls, maxParallelImagePulls: 5 },
                        kubeProxyConfiguration: { ipvs: { strictARP: "yes" } },
                    },
                }),
            );
        assert.equal(planned("no").kubeadm.kubeletConfiguration.serializeImagePulls, "no");
        assert.throws(() => planned("yes"), /1 mistake.*\n.*but serializeImagePulls is true/);
    });

    it("are quoted where text stands", () => {
        const plan = planWith({
            kubeletConfiguration: { providerID: "no", registerWithTaints: [{ key: "gpu", value: "yes" }] },
        });
        assert.match(initConfiguration(plan, plan.masters[0]), /providerID: "no"\n.*\n.*\n +value: "yes"/);
    });
});
