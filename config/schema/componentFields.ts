import { z } from "zod";

/**
 * Fields of KubeletConfiguration and KubeProxyConfiguration. kubeadm cannot read a file in which one has another type. A field
 * has a type here only if all supported versions have it, because the others ignore it.
 * Source: k8s.io/kubelet, config/v1beta1/types.go, and k8s.io/kube-proxy, config/v1alpha1/types.go; v0.31.0 and v0.37.2
 */

/** Source: Go, time.ParseDuration */
export const goDuration = z
    .string()
    .regex(/^[-+]?(0|([\d.]+(ns|us|µs|μs|ms|s|m|h))+)$/, "is not a duration: a number with the unit h, m, s or ms")
    .meta({ examples: ["1m30s"] });

const strings = z.array(z.string().nullable());
const mapping = z.record(z.string(), z.unknown());
const gates = z.record(z.string(), z.boolean().nullable());

/** Go reads null as a missing field. */
function fields(type: z.ZodType, names: string): Record<string, z.ZodType> {
    const example = type.meta()?.examples;
    const optional = example ? type.nullish().meta({ examples: example }) : type.nullish();
    return Object.fromEntries(names.split(/\s+/).map((name) => [name, optional]));
}

export const kubeletFields = z.looseObject({
    ...fields(
        z.boolean(),
        `cgroupsPerQOS cpuCFSQuota enableContentionProfiling enableControllerAttachDetach enableDebugFlagsHandler
        enableDebuggingHandlers enableProfilingHandler enableServer enableSystemLogHandler enableSystemLogQuery failCgroupV1
        failSwapOn kernelMemcgNotification localStorageCapacityIsolation makeIPTablesUtilChains protectKernelDefaults
        registerNode rotateCertificates runOnce seccompDefault serializeImagePulls serverTLSBootstrap`,
    ),
    ...fields(
        z.int(),
        `containerLogMaxFiles containerLogMaxWorkers eventBurst eventRecordQPS evictionMaxPodGracePeriod healthzPort
        imageGCHighThresholdPercent imageGCLowThresholdPercent iptablesDropBit iptablesMasqueradeBit kubeAPIBurst kubeAPIQPS
        maxParallelImagePulls maxPods nodeLeaseDurationSeconds nodeStatusMaxImages oomScoreAdj podsPerCore port readOnlyPort
        registryBurst registryPullQPS`,
    ),
    // The first two have 64 bits, more than z.int().
    ...fields(z.number(), "maxOpenFiles podPidsLimit memoryThrottlingFactor"),
    ...fields(
        z.string(),
        `address cgroupDriver cgroupRoot clusterDomain configMapAndSecretChangeDetectionStrategy containerLogMaxSize
        containerRuntimeEndpoint contentType cpuManagerPolicy hairpinMode healthzBindAddress imageServiceEndpoint
        kubeReservedCgroup kubeletCgroups memoryManagerPolicy podCIDR podLogsDir providerID reservedSystemCPUs resolvConf
        showHiddenMetricsForVersion staticPodPath staticPodURL systemCgroups systemReservedCgroup tlsCertFile tlsMinVersion
        tlsPrivateKeyFile topologyManagerPolicy topologyManagerScope volumePluginDir`,
    ),
    ...fields(
        goDuration,
        `containerLogMonitorInterval cpuCFSQuotaPeriod cpuManagerReconcilePeriod evictionPressureTransitionPeriod
        fileCheckFrequency httpCheckFrequency imageMaximumGCAge imageMinimumGCAge nodeStatusReportFrequency
        nodeStatusUpdateFrequency runtimeRequestTimeout shutdownGracePeriod shutdownGracePeriodCriticalPods
        streamingConnectionIdleTimeout syncFrequency volumeStatsAggPeriod`,
    ),
    ...fields(strings, "allowedUnsafeSysctls clusterDNS enforceNodeAllocatable tlsCipherSuites"),
    ...fields(z.array(z.unknown()), "registerWithTaints reservedMemory shutdownGracePeriodByPodPriority"),
    ...fields(
        z.record(z.string(), z.string().nullable()),
        `cpuManagerPolicyOptions evictionHard evictionMinimumReclaim evictionSoft evictionSoftGracePeriod kubeReserved
        qosReserved systemReserved topologyManagerPolicyOptions`,
    ),
    ...fields(mapping, "authentication authorization logging memorySwap staticPodURLHeader tracing"),
    ...fields(gates, "featureGates"),
    ...fields(
        z.unknown(),
        `crashLoopBackOff defaultPodSysctls imagePullCredentialsVerificationPolicy memoryReservationPolicy
        mergeDefaultEvictionSettings preloadedImagesVerificationAllowlist singleProcessOOMKill tlsCurvePreferences
        userNamespaces`,
    ),
});

const syncPeriods = fields(goDuration, "minSyncPeriod syncPeriod");
const packetFilter = z.looseObject({
    ...syncPeriods,
    ...fields(z.int(), "masqueradeBit"),
    ...fields(z.boolean(), "masqueradeAll"),
});
const ipvs = z.looseObject({
    ...syncPeriods,
    ...fields(goDuration, "tcpFinTimeout tcpTimeout udpTimeout"),
    ...fields(z.boolean(), "strictARP"),
    ...fields(z.string(), "scheduler"),
    ...fields(strings, "excludeCIDRs"),
});
const conntrack = z.looseObject({
    ...fields(z.int(), "maxPerCore min"),
    ...fields(goDuration, "tcpCloseWaitTimeout tcpEstablishedTimeout udpStreamTimeout udpTimeout"),
    ...fields(z.boolean(), "tcpBeLiberal"),
});

export const kubeProxyFields = z.looseObject({
    ...fields(z.boolean(), "bindAddressHardFail enableProfiling windowsRunAsService"),
    ...fields(z.int(), "oomScoreAdj"),
    ...fields(
        z.string(),
        "bindAddress clusterCIDR detectLocalMode healthzBindAddress metricsBindAddress mode portRange showHiddenMetricsForVersion",
    ),
    ...fields(goDuration, "configSyncPeriod"),
    ...fields(strings, "nodePortAddresses"),
    ...fields(mapping, "clientConnection detectLocal logging winkernel"),
    ...fields(gates, "featureGates"),
    ...fields(packetFilter, "iptables nftables"),
    ...fields(ipvs, "ipvs"),
    ...fields(conntrack, "conntrack"),
});
