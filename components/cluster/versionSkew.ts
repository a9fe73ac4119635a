import type { ClusterPlan } from "../../config/clusterPlan";
import { kubernetesVersion } from "../../config/schema/formats";
import { newest, type Upgrade, unsupported } from "../../config/upgradePolicy";
import { ConfigError } from "../../config/validation/configError";
import { lastOutputs } from "../pulumi/lastOutputs";
import { joinedMasters, type PreviousCluster } from "./previousCluster";
import { upgradeOrder } from "./upgradeOrder";

/**
 * Says in which order the nodes get another version of Kubernetes, if they do.
 * @throws ConfigError if Kubernetes does not support that
 */
export function checkVersion(plan: ClusterPlan, previous: PreviousCluster): string[] {
    const to = plan.kubernetesVersion;
    const versions = joinedMasters(previous).flatMap(({ kubernetesVersion }) => kubernetesVersion ?? []);
    const from = newest(versions.filter((version) => version !== to));
    if (!from) {
        return [];
    }
    // Otherwise, an unfinished upgrade goes on, or is taken back.
    if (!versions.includes(to)) {
        for (const version of versions) {
            refuseUnsupported({ from: version, to });
        }
    }
    const order =
        newest([from, to]) === from ? "the masters that were upgraded go back, one after another" : upgradeOrder(plan);
    return [`Kubernetes ${from} to ${to}: ${order}`];
}

/**
 * Refuses an upgrade that Kubernetes does not support, by the stack's output `kubernetesVersion`. A program need not call
 * this: KubeadmCluster refuses it, too.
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
    if (from) {
        refuseUnsupported({ from, to });
    }
    return from;
}

function refuseUnsupported({ from, to }: Upgrade): void {
    const reason = unsupported({ from, to });
    if (reason) {
        const words = `is ${to}, and the last 'pulumi up' has left this cluster with ${from}: ${reason}`;
        throw new ConfigError([{ path: "cluster.kubernetesVersion", words }]);
    }
}
