import { strict as assert } from "node:assert";
import { stepTypes } from "../../../components/pulumi/pluginTypes";
import { smallCluster } from "../../support/configs/examples";
import { register, registered } from "../../support/engine/register";
import { userFiles } from "../../support/userFiles";

describe("a new cluster whose network would not work", () => {
    const write = userFiles();

    it("is refused for Cilium's values from another cluster, and for a pod on a load balancer's port", async () => {
        const containers = [{ name: "edge", ports: [{ containerPort: 8443 }] }];
        const spec = { hostNetwork: true, tolerations: [{ operator: "Exists" }], containers };
        const manifest = write(JSON.stringify({ apiVersion: "v1", kind: "Pod", metadata: { name: "edge" }, spec }));
        const config = smallCluster({
            loadBalancer: undefined,
            virtualIp: { address: "192.0.2.100" },
            network: { cni: "cilium", cniValues: { k8sServiceHost: "localhost" } },
            addons: [{ name: "edge", manifest }],
        });
        await assert.rejects(
            register(["c", config]),
            /2 mistakes.*k8sServiceHost: localhost is not.*the Pod edge takes port 8443/s,
        );
        assert.deepEqual(
            registered().filter(({ type }) => stepTypes.includes(type)),
            [],
        );
    });
});
