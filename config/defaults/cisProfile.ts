import { writeYaml } from "../files/writeYaml";
import { keepsOwnSettings } from "../schema/adoption";
import type { CompleteClusterConfig } from "../schema/cluster";
import { merge, type Tree } from "./merge";

/** A default of `profile: cis`. */
export interface ProfileSetting {
    /** Path below `cluster`. An argument has its name as the last part. */
    path: string[];
    value: unknown;
    /** Controls of the CIS Kubernetes Benchmark 1.12: "1.2.15". */
    controls: string[];
    /** Completes "because …". */
    reason: string;
    /** Whether another setting of the user's excludes this default. */
    unless?(config: CompleteClusterConfig): boolean;
}

const admissionFolder = "/etc/kubeadm-ha/admission";
const admissionFile = "kubeadm-ha-admission.yaml";
const admissionPath = `${admissionFolder}/${admissionFile}`;
const hasOwnAdmission = hasArgument(/^admission-control-config-file$/, admissionPath);
/** Arguments of the API server that conflict with an authentication-config that sets `anonymous`. */
export const authenticationArguments = /^(authentication-config|anonymous-auth|oidc-.*)$/;

/** Suites with forward secrecy for TLS 1.2. Those of TLS 1.3 are always on. */
const cipherSuites = [
    "TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256",
    "TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256",
    "TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384",
    "TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384",
];
const weakCiphers = "older cipher suites have no forward secrecy";
const profiling = "profiles show details of the program, and need computing time";
const signedServing = "the API server then knows that it talks to the right kubelet";
/** With user-provided CAs, nothing in the cluster signs kubelets' certificates. */
const kubeletsSignTheirOwn = ({ pki, kubeadm }: CompleteClusterConfig) =>
    pki.external !== undefined || kubeadm.kubeletConfiguration.serverTLSBootstrap === false;

/**
 * The defaults of `profile: cis`. Source: CIS Kubernetes Benchmark 1.12. Left out are controls that a cluster would not
 * survive (docs/security.md#hardening).
 */
export const cisProfile: ProfileSetting[] = [
    {
        path: ["anonymousRequests"],
        value: "health",
        controls: ["1.2.1"],
        reason: "only health checks need no identity",
        unless: hasArgument(authenticationArguments),
    },
    {
        path: ["audit"],
        value: "metadata",
        controls: ["1.2.16", "1.2.17", "1.2.18", "1.2.19", "3.2.1"],
        reason: "a log shows who has requested what",
        unless: hasArgument(/^audit-(policy-file|webhook-.*)$/),
    },
    apiServer("profiling", "false", ["1.2.15"], profiling),
    {
        ...apiServer("kubelet-certificate-authority", "/etc/kubernetes/pki/ca.crt", ["1.2.5"], signedServing),
        unless: kubeletsSignTheirOwn,
    },
    apiServer(
        "enable-admission-plugins",
        "NodeRestriction,DenyServiceExternalIPs",
        ["1.2.3", "1.2.14"],
        "nodes change only their own objects, and no Service takes over an external address",
    ),
    {
        // This plugin does not start without its part of the file below.
        ...apiServer(
            "enable-admission-plugins",
            "NodeRestriction,DenyServiceExternalIPs,EventRateLimit",
            ["1.2.9"],
            "",
        ),
        reason: "events cannot fill etcd",
        unless: hasOwnAdmission,
    },
    {
        ...apiServer("admission-control-config-file", admissionPath, ["1.2.9", "5.2.1"], ""),
        reason: "pods with rights on their host need a namespace that permits them",
        unless: hasOwnAdmission,
    },
    {
        path: ["kubeadm", "files", admissionFile],
        value: admissionConfiguration(),
        controls: ["1.2.9", "5.2.1"],
        reason: "the argument admission-control-config-file refers to it",
        unless: hasOwnAdmission,
    },
    {
        path: ["kubeadm", "clusterConfiguration", "apiServer", "extraVolumes"],
        value: [
            {
                name: "kubeadm-ha-admission",
                hostPath: "/etc/kubernetes/files",
                mountPath: admissionFolder,
                readOnly: true,
            },
        ],
        controls: ["1.2.9", "5.2.1"],
        reason: "the API server reads that file",
        unless: hasOwnAdmission,
    },
    apiServer(
        "service-account-extend-token-expiration",
        "false",
        ["1.2.30"],
        "tokens of pods expire after an hour instead of a year",
    ),
    apiServer("tls-cipher-suites", cipherSuites.join(), ["1.2.29"], weakCiphers),
    argument("controllerManager", "profiling", "false", ["1.3.2"], profiling),
    argument("controllerManager", "terminated-pod-gc-threshold", "1000", ["1.3.1"], "finished pods cannot fill etcd"),
    argument("scheduler", "profiling", "false", ["1.4.1"], profiling),
    { ...kubelet("serverTLSBootstrap", true, ["1.2.5", "4.2.9"], signedServing), unless: kubeletsSignTheirOwn },
    kubelet("tlsCipherSuites", cipherSuites, ["4.2.12"], weakCiphers),
    kubelet("podPidsLimit", 4096, ["4.2.13"], "a pod cannot use up the processes of its node"),
    kubelet("seccompDefault", true, ["4.2.14"], "containers get the runtime's filter for system calls"),
];

/** Adds the defaults of the configured profile below the user's settings. */
export function withProfile(config: CompleteClusterConfig): CompleteClusterConfig {
    const defaults = settingsOfProfile(config).reduce<Tree>((all, one) => merge(all, treeOf(one.path, one.value)), {});
    return merge(defaults, config as Tree) as CompleteClusterConfig;
}

/** The defaults of the configured profile that no other setting excludes. An adopted cluster has none. */
export function settingsOfProfile(config: CompleteClusterConfig): ProfileSetting[] {
    return config.profile && !keepsOwnSettings(config) ? cisProfile.filter((setting) => !setting.unless?.(config)) : [];
}

/** Names the controls whose defaults are left out because of the user's settings. */
export function profileWarnings(config: CompleteClusterConfig): string[] {
    const used = settingsOfProfile(config);
    const left = config.profile ? cisProfile.filter((setting) => !used.includes(setting)) : [];
    const controls = [...new Set(left.flatMap((setting) => setting.controls))];
    return controls.length > 0
        ? [
              `profile ${config.profile}: other settings exclude its defaults for ${controls.join(", ")}; the command cis shows whether the cluster fulfils these controls`,
          ]
        : [];
}

/** Whether the user has such an argument of the API server. @param ofProfile value that the profile gives it */
function hasArgument(names: RegExp, ofProfile?: string): (config: CompleteClusterConfig) => boolean {
    return ({ kubeadm }) =>
        (kubeadm.clusterConfiguration.apiServer?.extraArgs ?? []).some(
            ({ name, value }) => names.test(name) && value !== ofProfile,
        );
}

/** treeOf(["apiServer", "extraArgs", "v"], "4") is { apiServer: { extraArgs: [{ name: "v", value: "4" }] } }. */
function treeOf([key, ...rest]: string[], value: unknown): Tree {
    if (key === "extraArgs") {
        return { [key]: [{ name: rest[0], value }] };
    }
    return { [key]: rest.length > 0 ? treeOf(rest, value) : value };
}

function apiServer(name: string, value: string, controls: string[], reason: string): ProfileSetting {
    return argument("apiServer", name, value, controls, reason);
}

function argument(component: string, name: string, value: string, controls: string[], reason: string): ProfileSetting {
    return { path: ["kubeadm", "clusterConfiguration", component, "extraArgs", name], value, controls, reason };
}

function kubelet(name: string, value: unknown, controls: string[], reason: string): ProfileSetting {
    return { path: ["kubeadm", "kubeletConfiguration", name], value, controls, reason };
}

/**
 * Sources: https://kubernetes.io/docs/tasks/configure-pod-container/enforce-standards-admission-controller/,
 * https://kubernetes.io/docs/reference/access-authn-authz/admission-controllers/#eventratelimit
 */
function admissionConfiguration(): string {
    const latest = { "enforce-version": "latest", "audit-version": "latest", "warn-version": "latest" };
    return writeYaml({
        apiVersion: "apiserver.config.k8s.io/v1",
        kind: "AdmissionConfiguration",
        plugins: [
            {
                name: "PodSecurity",
                configuration: {
                    apiVersion: "pod-security.admission.config.k8s.io/v1",
                    kind: "PodSecurityConfiguration",
                    defaults: { enforce: "baseline", audit: "restricted", warn: "restricted", ...latest },
                    exemptions: { usernames: [], runtimeClasses: [], namespaces: ["kube-system"] },
                },
            },
            {
                name: "EventRateLimit",
                configuration: {
                    apiVersion: "eventratelimit.admission.k8s.io/v1alpha1",
                    kind: "Configuration",
                    limits: [{ type: "Server", qps: 5000, burst: 20_000 }],
                },
            },
        ],
    });
}
