import { strict as assert } from "node:assert";
import { allowDnsOnOneNode } from "../../../components/cluster/phases/drainLeavingNodes";
import { planCluster } from "../../../config/clusterPlan";
import { smallCluster } from "../../support/configs/examples";

describe("CoreDNS before nodes leave", () => {
    const [m1, m2] = smallCluster().masters;
    const worker = { name: "w1", host: "192.0.2.21" };
    const tainted = { ...worker, taints: [{ key: "gpu", effect: "NoSchedule" }] };

    async function mayShareANode(staying: object) {
        const patches = [];
        const anyMaster = { shell: async (_, patch) => patches.push(JSON.parse(patch)) };
        await allowDnsOnOneNode({ plan: planCluster(smallCluster({ masters: [m1], ...staying })), anyMaster });
        return patches.length > 0;
    }

    it("may share a node if only one stays that it tolerates", async () => {
        assert.ok(await mayShareANode({ workers: [] }));
        assert.ok(await mayShareANode({ workers: [tainted] }));
    });

    it("stays apart on two such nodes, and as the user has patched it", async () => {
        const patches = { "corednsdeployment+merge.yaml": "spec: { replicas: 1 }" };
        assert.ok(!(await mayShareANode({ workers: [worker] })));
        assert.ok(!(await mayShareANode({ masters: [m1, m2], workers: [tainted] })));
        assert.ok(!(await mayShareANode({ workers: [], kubeadm: { patches } })));
    });
});
