import * as pulumi from "@pulumi/pulumi";
import { KubeadmCluster } from "./components";
import { lastOutputs } from "./components/pulumi/lastOutputs";
import { traceErrorsOnly } from "./components/pulumi/stackTraces";
import { readStack } from "./config/stackConfig";

/** The stack's outputs. */
export = async () => {
    traceErrorsOnly();
    const config = readStack();
    // All resource names begin with it, so it stays the same after a stack is renamed.
    const { clusterName = pulumi.getStack() } = await lastOutputs();
    const cluster = await KubeadmCluster.create(String(clusterName), config);
    const { endpoint, backends, protections, kubeconfig, oidcKubeconfig, certificatesEnd, kubernetesVersion } = cluster;
    const next =
        "(umask 077; pulumi stack output kubeconfig --show-secrets > kubeconfig); kubectl --kubeconfig kubeconfig get nodes";
    return {
        clusterName,
        endpoint,
        backends,
        ...protections,
        kubeconfig,
        ...(oidcKubeconfig && { oidcKubeconfig }),
        certificatesEnd,
        kubernetesVersion,
        next,
    };
};
