import * as pulumi from "@pulumi/pulumi";
import { KubeadmCluster, lastOutputs, refuseUnsupportedUpgrade, traceErrorsOnly } from "./components";
import { lastRecovered } from "./components/pki/recovered";
import { withDefaultsOfNewClusters } from "./config/newClusterDefaults";
import { readStack } from "./config/stackConfig";
import { newest } from "./config/upgradePolicy";

/** The stack's outputs. */
export = async () => {
    traceErrorsOnly();
    const config = readStack();
    const outputs = await lastOutputs();
    const from = await refuseUnsupportedUpgrade(config.kubernetesVersion, outputs);
    // All resource names begin with it, so it stays the same after a stack is renamed.
    const { clusterName = pulumi.getStack() } = outputs;
    const name = String(clusterName);
    const recovered = await lastRecovered(name);
    const cluster = new KubeadmCluster(name, { ...withDefaultsOfNewClusters(config, outputs), recovered });
    if (from && from !== config.kubernetesVersion) {
        const order =
            newest([from, config.kubernetesVersion]) === from
                ? "the masters that were upgraded go back, one after another"
                : cluster.upgradeOrder;
        pulumi.log.info(`Kubernetes ${from} to ${config.kubernetesVersion}: ${order}`, cluster);
    }
    const { endpoint, backends, kept, kubeconfig, oidcKubeconfig, certificatesEnd, kubernetesVersion } = cluster;
    if (
        !config.loadBalancer &&
        !config.loadBalancers &&
        !config.virtualIp &&
        String(outputs.backends) !== String(backends)
    ) {
        pulumi.log.info(`The load balancer at ${endpoint} must forward to ${backends.join(", ")}`, cluster);
    }
    if (outputs.endpoint && outputs.endpoint !== endpoint) {
        pulumi.log.info(
            `The endpoint changes from ${outputs.endpoint} to ${endpoint}. Kubeconfigs with the old one work for as long as it leads to the masters. ` +
                "A load balancer or virtual IP address that is no longer in the configuration is removed at the end of this run",
            cluster,
        );
    }
    const next =
        "(umask 077; pulumi stack output kubeconfig --show-secrets > kubeconfig); kubectl --kubeconfig kubeconfig get nodes";
    return {
        clusterName,
        endpoint,
        backends,
        // Existing stacks get no new output.
        ...kept,
        kubeconfig,
        ...(oidcKubeconfig && { oidcKubeconfig }),
        certificatesEnd,
        kubernetesVersion,
        next,
    };
};
