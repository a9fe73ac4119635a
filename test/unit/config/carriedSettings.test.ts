import { strict as assert } from "node:assert";
import { planCluster } from "../../../config/clusterPlan";
import { smallCluster } from "../../support/configs/examples";

describe("kubeadm settings as people bring them", () => {
    const planWith = (clusterConfiguration) => planCluster(smallCluster({ kubeadm: { clusterConfiguration } }));
    const withArguments = (...pairs) =>
        planWith({ apiServer: { extraArgs: pairs.map(([name, value]) => ({ name, value })) } });
    const valuesOf = (plan) => plan.kubeadm.clusterConfiguration.apiServer.extraArgs.map(({ value }) => value);

    it("keep NodeRestriction, and the preview says so", () => {
        const plan = withArguments(
            ["enable-admission-plugins", "PodNodeSelector"],
            ["disable-admission-plugins", "NodeRestriction,Priority"],
        );
        assert.deepEqual(valuesOf(plan), ["NodeRestriction,PodNodeSelector", "Priority"]);
        assert.match(plan.warnings.join(), /NodeRestriction is added to enable-admission-plugins and removed from/);
    });

    it("stay as they are if they have it", () => {
        const plan = withArguments(["enable-admission-plugins", "PodNodeSelector,NodeRestriction"]);
        assert.deepEqual([valuesOf(plan), plan.warnings], [["PodNodeSelector,NodeRestriction"], []]);
    });

    it("may repeat what other settings decide, without any effect", () => {
        const repeated = planWith({
            kind: "ClusterConfiguration",
            kubernetesVersion: "v1.37.2",
            controlPlaneEndpoint: "192.0.2.10:6443",
            networking: { podSubnet: "10.244.0.0/16", dnsDomain: "cluster.local" },
            etcd: { local: { dataDir: "/var/lib/etcd" } },
            clusterName: "north",
        });
        assert.deepEqual(repeated, planWith({ clusterName: "north" }));
        assert.deepEqual(valuesOf(withArguments(["anonymous-auth", "True"])), ["True"]);
    });

    it("may not contradict it", () => {
        const networking = { podSubnet: "10.233.64.0/18", dnsDomain: "cluster.local" };
        assert.throws(
            () => planWith({ kubernetesVersion: "v1.37.2", networking }),
            /1 mistake.*\n.*use cluster.network/,
        );
        assert.throws(() => withArguments(["anonymous-auth", "False"]), /cannot be set here/);
    });
});
