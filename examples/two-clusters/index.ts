import * as pulumi from "@pulumi/pulumi";
import { KubeadmCluster, type KubeadmClusterArgs } from "../../components";

/** Settings that differ between the clusters; they are in the stack's configuration. */
type Site = Pick<KubeadmClusterArgs, "loadBalancers" | "masters" | "workers">;

const config = new pulumi.Config();

/** Settings that the clusters share. */
const shared = {
    kubernetesVersion: "1.37.2",
    ssh: { user: "ops", knownHosts: "./known_hosts" },
    kubeadm: { kubeletConfiguration: { maxPods: 200 } },
} satisfies Partial<KubeadmClusterArgs>;

const create = (name: string) => KubeadmCluster.create(name, { ...shared, ...config.requireObject<Site>(name) });

export = async () => {
    const north = await create("north");
    const south = await create("south");
    return {
        endpoints: [north.endpoint, south.endpoint],
        kubeconfigs: { north: north.kubeconfig, south: south.kubeconfig },
    };
};
