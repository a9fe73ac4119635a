import { kubernetesVersion } from "../../config/schema/formats";
import { unsupported } from "../../config/upgradePolicy";
import { ConfigError } from "../../config/validation/configError";
import { lastOutputs } from "../pulumi/lastOutputs";

/**
 * Refuses an upgrade that Kubernetes does not support, already in the preview. The cluster's version comes from the
 * stack's output `kubernetesVersion`, which is that of KubeadmCluster. Without it, only the hosts refuse.
 * @param outputs the stack's last outputs. Default: asks the engine for them
 * @returns the cluster's version, if the stack has that output
 * @throws ConfigError
 */
export async function refuseUnsupportedUpgrade(
    version: string,
    outputs?: Record<string, unknown>,
): Promise<string | undefined> {
    const { data: to } = kubernetesVersion.safeParse(version);
    if (to === undefined) {
        return undefined; // KubeadmCluster reports it, with all other mistakes
    }
    const { kubernetesVersion: last } = outputs ?? (await lastOutputs());
    const from = typeof last === "string" ? last : undefined;
    const reason = from === undefined ? undefined : unsupported({ from, to });
    if (reason) {
        const words = `is ${to}, and the last 'pulumi up' has left this cluster with ${from}: ${reason}`;
        throw new ConfigError([{ path: "cluster.kubernetesVersion", words }]);
    }
    return from;
}
