import * as pulumi from "@pulumi/pulumi";
import { KubeadmCluster, lastOutputs, traceErrorsOnly } from "./components";
import { withDefaultsOfNewClusters } from "./config/newClusterDefaults";
import { readStack } from "./config/stackConfig";

/** The stack's outputs. */
export = async () => {
    traceErrorsOnly();
    const config = readStack();
    const outputs = await lastOutputs();
    // All resource names begin with it, so it stays the same after a stack is renamed.
    const { clusterName = pulumi.getStack() } = outputs;
    const cluster = await KubeadmCluster.create(String(clusterName), withDefaultsOfNewClusters(config, outputs));
    const { endpoint, backends, kept, kubeconfig, oidcKubeconfig, certificatesEnd, kubernetesVersion } = cluster;
    const next =
        "(umask 077; pulumi stack output kubeconfig --show-secrets > kubeconfig); kubectl --kubeconfig kubeconfig get nodes";
    return {
        clusterName,
        endpoint,
        backends,
        ...kept,
        kubeconfig,
        ...(oidcKubeconfig && { oidcKubeconfig }),
        certificatesEnd,
        kubernetesVersion,
        next,
    };
};
