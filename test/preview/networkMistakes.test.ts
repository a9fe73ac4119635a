import { strict as assert } from "node:assert";
import { StandInCluster } from "../support/engine/standInCluster";
import { userFiles } from "../support/userFiles";

describe("the preview of a cluster whose network would not work", function () {
    this.timeout(300_000);

    const write = userFiles();
    let cluster: StandInCluster;
    before(async () => {
        cluster = await StandInCluster.start("network");
    });
    after(() => cluster?.remove());

    it("names Cilium's values from another cluster, and a pod on a load balancer's port", () => {
        const containers = [{ name: "edge", ports: [{ containerPort: 8443 }] }];
        const spec = { hostNetwork: true, tolerations: [{ operator: "Exists" }], containers };
        const manifest = write(JSON.stringify({ apiVersion: "v1", kind: "Pod", metadata: { name: "edge" }, spec }));
        const { masters, ...config } = cluster.config({
            loadBalancer: undefined,
            virtualIp: { address: "192.0.2.100" },
            network: { cni: "cilium", cniValues: { k8sServiceHost: "localhost" } },
            addons: [{ name: "edge", manifest }],
        });
        cluster.configure({
            ...config,
            masters: masters.map((master, index) => ({ ...master, nodeIp: `192.0.2.1${index}` })),
        });
        assert.throws(
            () => cluster.stack.planAsDiff(),
            /2 mistakes.*k8sServiceHost: localhost is not.*the Pod edge takes port 8443/s,
        );
        assert.deepEqual(cluster.hosts.commands(), []);
    });
});
