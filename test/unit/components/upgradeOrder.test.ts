import { strict as assert } from "node:assert";
import { upgradeOrder } from "../../../components/cluster/plan/upgradeOrder";
import { addonSettings } from "../../../components/hostFiles/kubeadmConfiguration";
import { planCluster } from "../../../config/clusterPlan";
import type { ClusterConfig } from "../../../config/schema/cluster";
import { smallCluster } from "../../support/configs/examples";

describe("description of the upgrade order", () => {
    const order = (changes: Partial<ClusterConfig>) => upgradeOrder(planCluster(smallCluster(changes)));

    it("lists masters, add-ons and the number of workers at a time", () => {
        assert.equal(
            order({ masters: [...smallCluster().masters].reverse() }),
            "programs and images on every host, next to the running ones; etcd 3.6.11 on masters that have an older one, because etcd 3.7 needs it; the masters one after another (m1, m2, m3), each with its etcd; " +
                "CoreDNS and kube-proxy; the workers in the order of their names, 1 of 1 at a time. New nodes join after the masters are upgraded.",
        );
    });

    it("omits workers if there are none", () => {
        assert.match(order({ workers: [] }), /CoreDNS and kube-proxy\. New nodes/);
    });
});

describe("update trigger for kubeadm's add-ons", () => {
    const settings = (kubeadm: ClusterConfig["kubeadm"]) => addonSettings(planCluster(smallCluster({ kubeadm })));

    it("changes with add-on settings, but not with control plane arguments", () => {
        const argument = [{ name: "v", value: "2" }];
        const controlPlane = { apiServer: { extraArgs: argument }, scheduler: { extraArgs: argument } };
        assert.equal(settings({ clusterConfiguration: controlPlane }), settings({}));
        assert.notEqual(settings({ kubeProxyConfiguration: { mode: "nftables" } }), settings({}));
        assert.notEqual(settings({ clusterConfiguration: { imageRepository: "registry.example.com" } }), settings({}));
    });
});
