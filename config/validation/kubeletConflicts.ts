import type { Mistake } from "./configError";

/** The fields that are compared, after their types were checked. */
export interface KubeletSettings {
    imageGCHighThresholdPercent?: number | null;
    imageGCLowThresholdPercent?: number | null;
    serializeImagePulls?: boolean | null;
    maxParallelImagePulls?: number | null;
    shutdownGracePeriod?: string | null;
    shutdownGracePeriodCriticalPods?: string | null;
    evictionSoft?: Record<string, string> | null;
    evictionSoftGracePeriod?: Record<string, string> | null;
    enforceNodeAllocatable?: string[] | null;
    systemReservedCgroup?: string | null;
    kubeReservedCgroup?: string | null;
    cpuManagerPolicy?: string | null;
    reservedSystemCPUs?: string | null;
    systemReserved?: Record<string, string> | null;
    kubeReserved?: Record<string, string> | null;
}

const secondsIn: Record<string, number> = { h: 3600, m: 60, s: 1, ms: 0.001 };

/**
 * Finds fields that kubelet refuses together.
 * Source: k8s.io/kubernetes v1.31.0 and v1.37.2, pkg/kubelet: apis/config/validation/validation.go, apis/config/v1beta1/defaults.go,
 * eviction/helpers.go and cm/cpumanager/cpu_manager.go
 */
export function kubeletConflicts(root: string, kubelet: KubeletSettings): Mistake[] {
    const mistakes: Mistake[] = [];
    const refuse = (field: keyof KubeletSettings, words: string): number =>
        mistakes.push({ path: `${root}.${field}`, words });

    const [low, high] = [kubelet.imageGCLowThresholdPercent ?? 80, kubelet.imageGCHighThresholdPercent ?? 85];
    if (low >= high) {
        refuse(
            "imageGCLowThresholdPercent",
            `is ${low}, but must be less than imageGCHighThresholdPercent, which is ${high} (the defaults are 80 and 85)`,
        );
    }
    if (kubelet.serializeImagePulls && (kubelet.maxParallelImagePulls ?? 1) > 1) {
        refuse("maxParallelImagePulls", "is more than 1, but serializeImagePulls is true; remove one of them");
    }
    if (secondsOf(kubelet.shutdownGracePeriodCriticalPods) > secondsOf(kubelet.shutdownGracePeriod)) {
        refuse("shutdownGracePeriodCriticalPods", "is longer than shutdownGracePeriod, of which it is a part");
    }
    for (const [signal, threshold] of Object.entries(kubelet.evictionSoft ?? {})) {
        if (!["0%", "100%"].includes(threshold) && !kubelet.evictionSoftGracePeriod?.[signal]) {
            refuse("evictionSoftGracePeriod", `has no period for ${signal}, which evictionSoft has`);
        }
    }
    for (const part of ["system", "kube"] as const) {
        if (kubelet.enforceNodeAllocatable?.includes(`${part}-reserved`) && !kubelet[`${part}ReservedCgroup`]) {
            refuse("enforceNodeAllocatable", `has ${part}-reserved, which needs ${part}ReservedCgroup`);
        }
    }
    const reservesCpu = kubelet.reservedSystemCPUs || kubelet.systemReserved?.cpu || kubelet.kubeReserved?.cpu;
    if (kubelet.cpuManagerPolicy === "static" && !reservesCpu) {
        refuse("cpuManagerPolicy", '"static" needs reservedSystemCPUs, or cpu in systemReserved or kubeReserved');
    }
    return mistakes;
}

function secondsOf(duration: string | null | undefined): number {
    const parts = [...(duration ?? "").matchAll(/([\d.]+)(ms|h|m|s)/g)];
    return parts.reduce((sum, [, count, unit]) => sum + Number(count) * secondsIn[unit], 0);
}
