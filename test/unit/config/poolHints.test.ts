import { strict as assert } from "node:assert";
import { planCluster } from "../../../config/clusterPlan";
import { smallCluster } from "../../support/configs/examples";

describe("a kubelet setting in the wrong place of a pool or a worker", () => {
    const kubeadm = { kubeletConfiguration: { maxPods: 30 } };

    it("gets a hint that the cluster's setting is for all nodes", () => {
        const workers = [{ ...smallCluster().workers[0], ...kubeadm }];
        for (const wrong of [{ pools: { gpu: { kubeadm } } }, { workers }]) {
            assert.throws(() => planCluster(smallCluster(wrong)), /for all nodes, or see docs\/nodes.md#pools/);
        }
    });
});
