import { isIP } from "node:net";
import { z } from "zod";
import { goDuration } from "./componentFields";

/**
 * Values with which kubelet, kube-proxy or kubeadm does not start, in any supported version. Only settings that people often
 * pass are here, and a rule may accept more than its source. An empty string is the default.
 * Source: k8s.io/kubernetes v1.31.0 and v1.37.2, the files that are named below
 */

const oneOf = (...words: [string, ...string[]]): z.ZodType =>
    z.preprocess((value) => value || undefined, z.enum(words).optional());
const atLeast = (least: number): z.ZodType => z.number().min(least).nullish();
const percent = z.number().min(0).max(100).nullish();

/** Source: k8s.io/apimachinery, pkg/api/resource/quantity.go */
const amount = String.raw`\+?[\d.]*([eE][-+]?\d+|[KMGTPE]i|[numkMGTPE])?`;
const quantity = z
    .string()
    .regex(new RegExp(`^${amount}$`), "is not a quantity, such as 500m, 100Mi or 1G")
    .nullish();

/** Source: pkg/kubelet/eviction/helpers.go, ParseThresholdConfig */
const signals = z.enum([
    "memory.available",
    "nodefs.available",
    "nodefs.inodesFree",
    "imagefs.available",
    "imagefs.inodesFree",
    "containerfs.available",
    "containerfs.inodesFree",
    "allocatableMemory.available",
    "pid.available",
]);
const threshold = z
    .string()
    .regex(new RegExp(`^(${amount}|[-+\\d.eE]+%+)$`), "is neither a quantity, such as 100Mi, nor a percentage")
    .refine((value) => !/^0+[a-zA-Z]*$/.test(value), "is zero; to switch the threshold off, set 0%")
    .refine((value) => !(value.endsWith("%") && Number.parseFloat(value) > 100), "is more than 100%");

function mappingOf(keys: z.ZodEnum, value: z.ZodType): z.ZodType {
    const error = `is not one of ${keys.options.join(", ")}`;
    const key = z.string().refine((name) => keys.safeParse(name).success, error);
    return z.record(key, value).nullish();
}

/** Source: cmd/kubelet/app/server.go, parseResourceList */
const reserved = mappingOf(z.enum(["cpu", "memory", "ephemeral-storage", "pid"]), quantity);

/** Source: pkg/kubelet/apis/config/validation/validation.go; pkg/kubelet/logs; pkg/kubelet/cm/cpumanager */
export const kubeletValues = z.looseObject({
    maxPods: atLeast(0),
    podsPerCore: atLeast(0),
    eventBurst: atLeast(0),
    eventRecordQPS: atLeast(0),
    kubeAPIBurst: atLeast(0),
    kubeAPIQPS: atLeast(0),
    registryBurst: atLeast(0),
    registryPullQPS: atLeast(0),
    maxParallelImagePulls: atLeast(1),
    containerLogMaxFiles: atLeast(2),
    containerLogMaxSize: quantity,
    imageGCHighThresholdPercent: percent,
    imageGCLowThresholdPercent: percent,
    evictionHard: mappingOf(signals, threshold),
    evictionSoft: mappingOf(signals, threshold),
    evictionSoftGracePeriod: mappingOf(signals, goDuration),
    kubeReserved: reserved,
    systemReserved: reserved,
    cpuManagerPolicy: oneOf("none", "static"),
    topologyManagerPolicy: oneOf("none", "best-effort", "restricted", "single-numa-node"),
    topologyManagerScope: oneOf("container", "pod"),
    hairpinMode: oneOf("promiscuous-bridge", "hairpin-veth", "none"),
    memorySwap: z.looseObject({ swapBehavior: oneOf("NoSwap", "LimitedSwap") }).nullish(),
});

/** kube-proxy adds the default port to an address without one. */
const listenAddress = z
    .string()
    .regex(
        /^(|[\d.]+(:\d+)?|\[?[\da-fA-F]*:[\da-fA-F.]*:.*)$/,
        "is not an IP address with a port, such as 0.0.0.0:10249",
    )
    .nullish();

/** Source: pkg/proxy/apis/config/validation/validation.go */
export const kubeProxyValues = z.looseObject({
    mode: oneOf("iptables", "nftables", "ipvs"),
    detectLocalMode: oneOf("ClusterCIDR", "NodeCIDR", "BridgeInterface", "InterfaceNamePrefix"),
    healthzBindAddress: listenAddress,
    metricsBindAddress: listenAddress,
    conntrack: z.looseObject({ maxPerCore: atLeast(0), min: atLeast(0) }).nullish(),
});

const dnsName = /^(\*\.)?[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$/;

function alternativeNames(asRead: (name: string) => string, kind: string): z.ZodType {
    const error = `is neither an IP address nor ${kind}; set one name, without scheme and port`;
    return z.array(z.string().refine((name) => isIP(name) !== 0 || dnsName.test(asRead(name)), error)).optional();
}

const ofEtcd = alternativeNames((name) => name, "a DNS name in lower case");
const imageRepository = z
    .string()
    .refine(
        (value) => !/\s|@|\/\/|^\/|\/$|\/.*[A-Z:]/.test(value),
        "is not of the form HOST[:PORT][/PATH], with a path in lower case, and without a scheme or a '/' at the end",
    )
    .optional();

/** Source: cmd/kubeadm/app/apis/kubeadm/validation/validation.go, ValidateCertSANs and ValidateImageRepository */
export const kubeadmValues = z.looseObject({
    imageRepository,
    apiServer: z.looseObject({ certSANs: alternativeNames((name) => name.toLowerCase(), "a DNS name") }).optional(),
    dns: z.looseObject({ imageRepository }).optional(),
    etcd: z
        .looseObject({
            local: z.looseObject({ imageRepository, serverCertSANs: ofEtcd, peerCertSANs: ofEtcd }).optional(),
        })
        .optional(),
});
