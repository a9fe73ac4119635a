import type { CompleteClusterConfig } from "../schema/cluster";

const aYear = "8760h";
const hoursIn: Record<string, number> = { h: 1, m: 1 / 60, s: 1 / 3600, ms: 1 / 3_600_000 };

/** Returns for how many hours kubeadm's certificates on masters are valid: a year, or certificateValidityPeriod. */
export function exactValidityHours({ kubeadm }: Pick<CompleteClusterConfig, "kubeadm">): number {
    return hoursOf(kubeadm.clusterConfiguration.certificateValidityPeriod ?? aYear);
}

/** The same in whole hours, which Pulumi's tls provider needs. */
export function validityHours(config: Pick<CompleteClusterConfig, "kubeadm">): number {
    return Math.floor(exactValidityHours(config));
}

/** Returns how long before their expiry a master renews its certificates by itself: the last third of their validity. */
export function renewalSeconds(config: Pick<CompleteClusterConfig, "kubeadm">): number {
    return Math.round((exactValidityHours(config) * 3600) / 3);
}

/** Returns how long before their expiry a run renews them. What only a run can sign is due in the second half of its validity. */
export function renewalHours(config: Pick<CompleteClusterConfig, "kubeadm" | "pki" | "certificates">): number {
    const needsRun = config.pki.external || config.kubeadm.kubeletConfiguration.serverTLSBootstrap;
    return Math.max(config.certificates.renewBeforeDays * 24, needsRun ? Math.floor(validityHours(config) / 2) : 0);
}

/** Returns for how many hours the cluster signs kubelets' certificates: a year, or cluster-signing-duration. */
export function signingHours({ kubeadm }: Pick<CompleteClusterConfig, "kubeadm">): number {
    const given = kubeadm.clusterConfiguration.controllerManager?.extraArgs ?? [];
    return Math.floor(hoursOf(given.find(({ name }) => name === "cluster-signing-duration")?.value ?? aYear));
}

function hoursOf(duration: string): number {
    const parts = [...duration.matchAll(/([0-9.]+)(ms|h|m|s)/g)];
    return parts.reduce((sum, [, count, unit]) => sum + Number(count) * hoursIn[unit], 0);
}

/** Warns about certificates that are due for renewal as soon as they are issued. */
export function validityWarnings(config: CompleteClusterConfig): string[] {
    const { renewBeforeDays } = config.certificates;
    const hours = Number(exactValidityHours(config).toFixed(2));
    return validityHours(config) <= renewBeforeDays * 24
        ? [
              `cluster.certificates.renewBeforeDays: every 'pulumi up' renews the masters' certificates, because they are valid for ${hours} hours and are renewed ${renewBeforeDays} days before they expire`,
          ]
        : [];
}
