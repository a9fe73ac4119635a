import { strict as assert } from "node:assert";
import { planCluster } from "../../../config/clusterPlan";
import { factsOf } from "../../../config/kubernetesReleases/releaseFacts";
import { newestMinor, oldestMinor } from "../../../config/schema/kubernetesVersions";
import { smallCluster } from "../../support/configs/examples";

describe("what Kubernetes has removed", () => {
    const withArgument = (name: string, kubernetesVersion: string) =>
        planCluster(
            smallCluster({
                kubernetesVersion,
                kubeadm: { nodeRegistration: { kubeletExtraArgs: [{ name, value: "x" }] } },
            }),
        );

    it("is known for each version that is supported", () => {
        for (let minor = oldestMinor; minor <= newestMinor; minor++) {
            assert.ok(factsOf(minor), `1.${minor}`);
        }
    });

    it("is a mistake from the version that lacks it", () => {
        assert.throws(
            () => withArgument("pod-infra-container-image", "1.37.2"),
            /name: Kubernetes 1.37 has no argument pod-infra-container-image of kubelet any more; remove it/,
        );
        assert.throws(() => withArgument("register-schedulable", "1.34.3"), /has no argument register-schedulable/);
        assert.doesNotThrow(() => withArgument("pod-infra-container-image", "1.34.3"));
    });

    it("includes feature gates, and those that cannot be switched", () => {
        const kubeadm = { kubeletConfiguration: { featureGates: { AppArmor: false } } };
        const planning = (kubernetesVersion: string) => () => planCluster(smallCluster({ kubernetesVersion, kubeadm }));
        assert.throws(planning("1.31.0"), /cannot switch AppArmor off/);
        assert.throws(planning("1.33.4"), /has no feature gate AppArmor any more/);
    });
});
