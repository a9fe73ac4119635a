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

const [north, south] = ["north", "south"].map(
    (name) => new KubeadmCluster(name, { ...shared, ...config.requireObject<Site>(name) }),
);

export const endpoints = [north.endpoint, south.endpoint];
export const kubeconfigs = { north: north.kubeconfig, south: south.kubeconfig };
