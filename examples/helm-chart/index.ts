import { Release } from "@pulumi/kubernetes/helm/v3/release";
import * as pulumi from "@pulumi/pulumi";
import { KubeadmCluster, type KubeadmClusterArgs } from "../../components";

/** The settings are in the stack file, under `kubeadm-ha:cluster`. */
const settings = new pulumi.Config("kubeadm-ha").requireObject<KubeadmClusterArgs>("cluster");

export = async () => {
    const cluster = await KubeadmCluster.create("prod", settings);
    new Release("greeting", { chart: "./chart" }, { provider: cluster.provider, dependsOn: cluster });
    return { kubeconfig: cluster.kubeconfig };
};
