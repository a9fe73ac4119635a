import { z } from "zod";
import { apiServerPort } from "./formats";
import { portNumber } from "./host";
import { textOrFile } from "./textOrFile";

/**
 * Schema of the kubeadm configuration (API v1beta4) that a user can set. For its fields, see
 * https://kubernetes.io/docs/reference/config-api/kubeadm-config.v1beta4/.
 * Fields that another setting controls are refused with the reason. Unknown fields are errors, too; kubeadm only warns.
 */

/** Field that cannot be set here. The reason completes "cannot be set here: …". */
function owned(by: string) {
    return z.never({ error: `cannot be set here: ${by}` }).optional();
}

const theProgram = owned("kubeadm-ha sets it");

const text = z.string().min(1);

/** Duration in Go's format. */
const duration = z
    .string()
    .regex(/^([0-9]+(\.[0-9]+)?(ms|s|m|h))+$/, "is not a duration of hours, minutes and seconds")
    .meta({ examples: ["4m0s"] });

const argument = z.strictObject({
    name: z
        .string()
        .regex(
            /^[a-zA-Z0-9][-a-zA-Z0-9_.]*$/,
            "is not the name of a flag; write it without the leading dashes and without a value",
        )
        .meta({ examples: ["v"] }),
    value: z.string(),
});

/** Extra arguments of a component, as in kubeadm's configuration. */
export const argumentsOf = z
    .array(argument)
    .optional()
    .meta({ examples: [[{ name: "v", value: '"4"' }]] });

/** kubeadm refuses "all" together with other names, and the steps on hosts add some. */
const preflightError = z
    .string()
    .min(1)
    .refine((name) => name.toLowerCase() !== "all", "is not supported; name each error, such as NumCPU");

const environment = z
    .array(
        z.strictObject({
            name: text,
            value: z.string().optional(),
            valueFrom: z.record(z.string(), z.unknown()).optional(),
        }),
    )
    .optional()
    .meta({ examples: [[{ name: "GOGC", value: '"50"' }]] });

const volumes = z
    .array(
        z.strictObject({
            name: text,
            hostPath: text,
            mountPath: text,
            readOnly: z.boolean().optional(),
            pathType: z
                .enum([
                    "",
                    "DirectoryOrCreate",
                    "Directory",
                    "FileOrCreate",
                    "File",
                    "Socket",
                    "CharDevice",
                    "BlockDevice",
                ])
                .optional(),
        }),
    )
    .optional()
    .meta({ examples: [[{ name: "audit", hostPath: "/var/log/audit", mountPath: "/var/log/audit" }]] });

const component = { extraArgs: argumentsOf, extraVolumes: volumes, extraEnvs: environment };

const alternativeNames = z
    .array(text)
    .optional()
    .meta({ examples: [["api.example.com"]] });

const image = { imageRepository: text.optional(), imageTag: text.optional() };

const timeouts = z
    .strictObject({
        controlPlaneComponentHealthCheck: duration.optional(),
        kubeletHealthCheck: duration.optional(),
        kubernetesAPICall: duration.optional(),
        etcdAPICall: duration.optional(),
        tlsBootstrap: duration.optional(),
        discovery: duration.optional(),
        upgradeManifests: duration.optional(),
    })
    .optional();

const clusterConfiguration = z.strictObject({
    apiVersion: theProgram,
    kind: theProgram,
    kubernetesVersion: owned("use cluster.kubernetesVersion"),
    controlPlaneEndpoint: owned("use cluster.endpoint"),
    networking: owned("use cluster.network"),
    certificatesDir: owned("the PKI is always in kubeadm's own place, /etc/kubernetes/pki"),
    caCertificateValidityPeriod: owned("Pulumi creates the CAs, not kubeadm"),
    apiServer: z.strictObject({ ...component, certSANs: alternativeNames }).optional(),
    controllerManager: z.strictObject(component).optional(),
    scheduler: z.strictObject(component).optional(),
    etcd: z
        .strictObject({
            external: owned("use cluster.etcd"),
            local: z
                .strictObject({
                    ...image,
                    dataDir: owned("it is always kubeadm's default, /var/lib/etcd"),
                    extraArgs: argumentsOf,
                    extraEnvs: environment,
                    serverCertSANs: alternativeNames,
                    peerCertSANs: alternativeNames,
                })
                .optional(),
        })
        .optional(),
    dns: z.strictObject({ ...image, disabled: z.boolean().optional() }).optional(),
    proxy: z.strictObject({ disabled: z.boolean().optional() }).optional(),
    imageRepository: text.optional(),
    featureGates: z
        .record(z.string(), z.boolean())
        .optional()
        .meta({ examples: [{ RootlessControlPlane: true }] }),
    clusterName: text.optional(),
    encryptionAlgorithm: z.enum(["RSA-2048", "RSA-3072", "RSA-4096", "ECDSA-P256", "ECDSA-P384"]).optional(),
    certificateValidityPeriod: duration.optional(),
});

/** NodeRegistrationOptions without ignorePreflightErrors, which differs between cluster and host. */
const nodeRegistrationFields = {
    name: owned("the name of the host is the name of the Node"),
    criSocket: owned("kubeadm-ha sets up containerd with its default socket"),
    taints: owned("use taints of the host (cluster.masters[].taints, cluster.workers[].taints)"),
    kubeletExtraArgs: argumentsOf,
    imagePullPolicy: z.enum(["Always", "IfNotPresent", "Never"]).optional(),
    imagePullSerial: z.boolean().optional(),
};

/** Registration of all nodes. */
const nodeRegistration = z.strictObject({
    ...nodeRegistrationFields,
    ignorePreflightErrors: owned("use cluster.kubeadm.ignorePreflightErrors"),
});

/** Registration of one node. */
const nodeRegistrationOfHost = z.strictObject({
    ...nodeRegistrationFields,
    ignorePreflightErrors: z
        .array(preflightError)
        .optional()
        .meta({ examples: [["NumCPU"]] }),
});

const initAndJoin = {
    apiVersion: theProgram,
    kind: theProgram,
    dryRun: owned("use 'pulumi preview'"),
    patches: owned("use cluster.kubeadm.patches, which copies the patches to the hosts"),
    skipPhases: z
        .array(text)
        .optional()
        .meta({ examples: [["addon/kube-proxy"]] }),
    timeouts,
};

const ownNodeRegistration = owned(
    "use kubeadm.nodeRegistration of the cluster or of a host; it applies to init and join",
);
const localApiEndpoint = owned("the address is nodeIp of the master, and the port is cluster.kubeadm.bindPort");
const certificateKey = owned("masters get their certificates from Pulumi, not from a Secret in the cluster");

const initConfiguration = z.strictObject({
    ...initAndJoin,
    nodeRegistration: ownNodeRegistration,
    localAPIEndpoint: localApiEndpoint,
    bootstrapTokens: owned("hosts join with their own certificates instead of tokens"),
    certificateKey,
});

const joinConfiguration = z.strictObject({
    ...initAndJoin,
    nodeRegistration: ownNodeRegistration,
    controlPlane: localApiEndpoint,
    caCertPath: owned("the PKI is always in kubeadm's own place, /etc/kubernetes/pki"),
    discovery: owned("hosts join with their own certificates"),
});

const kubeletConfiguration = z.looseObject({
    apiVersion: theProgram,
    kind: theProgram,
    failSwapOn: z.boolean().optional(),
    serverTLSBootstrap: z.boolean().optional(),
});

const ofAllNodes = owned("all nodes get their certificates in one way; use cluster.kubeadm.kubeletConfiguration");

export const kubeletConfigurationOfPool = kubeletConfiguration.extend({
    serverTLSBootstrap: ofAllNodes,
    rotateCertificates: ofAllNodes,
});

const kubeProxyConfiguration = z.looseObject({
    apiVersion: theProgram,
    kind: theProgram,
    hostnameOverride: owned("each node has its own name"),
});

/** Name of a patch file as kubeadm expects it (kubeadm, app/util/patches). kubeadm ignores files with other names. */
const patchName =
    /^(etcd|kube-apiserver|kube-controller-manager|kube-scheduler|kubeletconfiguration|corednsdeployment|kubeproxydaemonset)([^.+/\s]*)(\+(strategic|merge|json))?\.(yaml|json)$/;

const patches = z
    .record(
        z
            .string()
            .regex(
                patchName,
                "is not the name of a patch file, TARGET[SUFFIX][+TYPE].yaml or .json: TARGET is etcd, kube-apiserver, kube-controller-manager, kube-scheduler, kubeletconfiguration, corednsdeployment or kubeproxydaemonset, TYPE is strategic, merge or json",
            )
            .meta({ examples: ["kube-apiserver0+merge.yaml"] }),
        textOrFile("a patch").meta({ examples: [{ file: "./kube-apiserver.yaml" }] }),
    )
    .default({});

const files = z
    .record(
        z
            .string()
            .regex(/^[A-Za-z0-9][\w.-]*$/, "is not the name of a file: letters, digits, '-', '_' and '.'")
            .meta({ examples: ["audit-policy.yaml"] }),
        textOrFile("a file").meta({ examples: [{ file: "./audit-policy.yaml" }] }),
    )
    .default({});

const portsOfMasters = [2379, 2380, 2381, 10248, 10249, 10250, 10256, 10257, 10259];

/** Schema of `kubeadm` of the cluster. */
export const kubeadm = z.strictObject({
    bindPort: portNumber
        .refine((port) => !portsOfMasters.includes(port), "is the port of etcd, kubelet or another part of a master")
        .optional()
        .meta({ examples: [6444] })
        .describe(`Port of all API servers. Default: ${apiServerPort}.`),
    clusterConfiguration: clusterConfiguration.default({}).describe("ClusterConfiguration (v1beta4)."),
    initConfiguration: initConfiguration
        .default({})
        .describe(
            "InitConfiguration: `skipPhases` and `timeouts` of `kubeadm init`. `kubernetesAPICall` defaults to `4m`.",
        ),
    joinConfiguration: joinConfiguration
        .default({})
        .describe("JoinConfiguration: `skipPhases` and `timeouts` of every `kubeadm join`."),
    nodeRegistration: nodeRegistration
        .default({})
        .describe(
            "NodeRegistrationOptions of every node: `kubeletExtraArgs`, and for joins `imagePullPolicy` and `imagePullSerial`.",
        ),
    kubeletConfiguration: kubeletConfiguration.default({}).describe("KubeletConfiguration of every node."),
    kubeProxyConfiguration: kubeProxyConfiguration.default({}).describe("KubeProxyConfiguration."),
    patches: patches.describe(
        "kubeadm's patch files by name, each as text or `{ file: PATH }`. They must not contain secrets.",
    ),
    files: files.describe(
        "Files for arguments of the control plane, for example an audit policy, as text or `{ file: PATH }`. On masters, they are in `/etc/kubernetes/files`. If a file contains a secret, set it with `pulumi config set --secret --path`.",
    ),
    ignorePreflightErrors: z
        .array(preflightError)
        .default([])
        .describe("Preflight errors that kubeadm ignores on init, join and upgrade.")
        .meta({ examples: [["NumCPU"]] }),
});

/** Schema of `kubeadm` of a host, which overrides that of the cluster. */
export const kubeadmOfHost = z.strictObject({
    nodeRegistration: nodeRegistrationOfHost
        .default({})
        .describe("NodeRegistrationOptions of this node, including `ignorePreflightErrors`."),
    joinConfiguration: joinConfiguration.default({}).describe("JoinConfiguration of this node's join."),
    patches: patches.describe("Patch files of this node. They replace the cluster's patch files with the same names."),
});
