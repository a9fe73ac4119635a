import { strict as assert } from "node:assert";
import { planCluster } from "../../../config/clusterPlan";
import type { ClusterConfig } from "../../../config/schema/cluster";
import { smallCluster } from "../../support/configs/examples";

describe("a name that only a later Kubernetes version has", () => {
    const gate = { featureGates: { DefaultPodSysctls: true } };
    const extraArgs = [{ name: "feature-gates", value: "AllAlpha=false, DefaultPodSysctls=false" }];
    const ofCluster = (clusterConfiguration: object) => ({ kubeadm: { clusterConfiguration } });
    const places: Record<string, Partial<ClusterConfig>> = {
        "kubeProxyConfiguration.featureGates.KubeProxyNFTablesLocalhostNodePorts": {
            kubeadm: { kubeProxyConfiguration: { featureGates: { KubeProxyNFTablesLocalhostNodePorts: true } } },
        },
        "kubeadm.kubeletConfiguration.featureGates.DefaultPodSysctls": { kubeadm: { kubeletConfiguration: gate } },
        "pools.edge.kubeletConfiguration.featureGates.DefaultPodSysctls": {
            pools: { edge: { kubeletConfiguration: gate } },
        },
        "pools.edge.kubeletExtraArgs[0].value": { pools: { edge: { kubeletExtraArgs: extraArgs } } },
        "scheduler.extraArgs[0].value": ofCluster({ scheduler: { extraArgs } }),
        "controllerManager.extraArgs[0].name": ofCluster({
            controllerManager: { extraArgs: [{ name: "concurrent-disruption-syncs", value: "2" }] },
        }),
    };

    for (const [path, settings] of Object.entries(places)) {
        it(`is refused in ${path}, also in a rollback`, () => {
            planCluster(smallCluster(settings));
            for (const upgrade of [{}, { rollBackFrom: "1.37.2" }]) {
                assert.throws(
                    () => planCluster(smallCluster({ ...settings, kubernetesVersion: "1.36.3", upgrade })),
                    ({ message }: Error) =>
                        message.includes(`${path}: Kubernetes 1.36 has no`) && /1\.37/.test(message),
                );
            }
        });
    }

    it("passes for etcd, which patch releases of Kubernetes upgrade", () => {
        const local = { extraArgs: [{ name: "experimental-compaction-sleep-interval", value: "1s" }] };
        assert.doesNotThrow(() =>
            planCluster(smallCluster({ ...ofCluster({ etcd: { local } }), kubernetesVersion: "1.31.14" })),
        );
    });
});
