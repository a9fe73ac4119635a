import { strict as assert } from "node:assert";
import { refuseFailingJoins } from "../../../components/cluster/plan/failingJoins";
import { type ClusterPlan, planCluster } from "../../../config/clusterPlan";
import type { ClusterConfig } from "../../../config/schema/cluster";
import { check } from "../../../config/validation/validate";
import { withAdopted } from "../../support/configs/badConfig";
import { hostKey, smallCluster } from "../../support/configs/examples";
import {
    accepted,
    type Kubeadm,
    rejectedByKubeadm,
    rejectedByKubelet,
    rejectedOnNodes,
} from "../../support/configs/rejectedValues";
import { assertGolden } from "../../support/golden";
import { previousWith } from "../../support/previousState";

function mistakesOf(config: unknown): string[] {
    const checked = check(config, undefined);
    return "mistakes" in checked ? checked.mistakes.map(({ path, words }) => `${path}: ${words}`) : [];
}

describe("values that kubeadm, kubelet or kube-proxy rejects", () => {
    const rejected = [...[...rejectedByKubeadm, ...rejectedByKubelet].map(([kubeadm]) => kubeadm), ...rejectedOnNodes];

    it("are one mistake each", () => {
        const said = rejected.map((kubeadm) => {
            const mistakes = mistakesOf(smallCluster({ kubeadm }));
            assert.equal(mistakes.length, 1, JSON.stringify([kubeadm, mistakes]));
            return `${mistakes[0]}\n`;
        });
        assertGolden("rejected-values.txt", said.join(""));
    });

    it("are told from similar ones", () => assert.deepEqual(mistakesOf(smallCluster({ kubeadm: accepted })), []));

    it("are accepted where they may not take effect", () => {
        const kubeletConfiguration = { imageGCHighThresholdPercent: 70 };
        const kubeProxyConfiguration = { mode: "none" };
        const kubeletExtraArgs = [{ name: "image-gc-low-threshold", value: "60" }];
        const working: Kubeadm[] = [
            { kubeletConfiguration, patches: { "kubeletconfiguration.yaml": "imageGCLowThresholdPercent: 60" } },
            { kubeletConfiguration, nodeRegistration: { kubeletExtraArgs } },
            { kubeProxyConfiguration, clusterConfiguration: { proxy: { disabled: true } } },
            { kubeProxyConfiguration, initConfiguration: { skipPhases: ["addon/kube-proxy"] } },
        ];
        for (const kubeadm of working) {
            assert.deepEqual(mistakesOf(smallCluster({ kubeadm })), []);
        }
        assert.deepEqual(mistakesOf(withAdopted("", { kubeadm: { kubeletConfiguration } }).cluster), []);
    });
});

describe("values that only kubeadm init or a join rejects", () => {
    const refusing =
        (plan: ClusterPlan, ...joined: string[]) =>
        () =>
            refuseFailingJoins(plan, previousWith(joined));
    const masters = ["m1", "m2", "m3"];
    const labelled = (value: string): Kubeadm => ({
        nodeRegistration: { kubeletExtraArgs: [{ name: "node-labels", value }] },
    });

    it("an unknown field is a mistake in a new cluster, and a warning in an existing one", () => {
        const plan = planCluster(smallCluster({ kubeadm: { kubeletConfiguration: { maxpods: 200 } } }));
        assert.throws(refusing(plan), /kubeletConfiguration\.maxpods: is not a known field; did you mean maxPods\?/);
        refusing(plan, ...masters)();
        assert.match(plan.warnings.join(), /maxpods is not a known field/);
    });

    it("a role in node-labels is a mistake if a node would join with it", () => {
        const kubeadm = labelled("a=b,node-role.kubernetes.io/worker=");
        const plan = planCluster(smallCluster({ kubeadm }));
        assert.throws(refusing(plan), /^ConfigError: 1 mistake.*\n.*node-role\.kubernetes\.io\/worker, which kubelet/);
        refusing(plan, ...masters, "w1")();
        const workers = [{ name: "w1", host: "192.0.2.21", hostKey, kubeadm }] as ClusterConfig["workers"];
        assert.throws(refusing(planCluster(smallCluster({ workers })), ...masters), /w1: kubeadm\.nodeRegistration/);
    });

    it("kubelet's own labels are none", () => {
        const labels = "topology.kubernetes.io/zone=a,node.kubernetes.io/pool=b,mykubernetes.io/c=d";
        assert.doesNotThrow(refusing(planCluster(smallCluster({ kubeadm: labelled(labels) }))));
    });
});
