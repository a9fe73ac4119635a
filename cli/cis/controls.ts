import { healthOnlyFile } from "../../components/hostFiles/anonymousRequests";
import { oidcOnlyFile } from "../../components/hostFiles/authentication";
import {
    apiServer,
    areSet,
    argument,
    atLeast,
    type Condition,
    has,
    is,
    isNot,
    isSet,
    isUnset,
    kubelet,
    lacks,
    modeOf,
    ownerOf,
    ownFile,
} from "./conditions";
import { policies } from "./policies";

/** Control of the CIS Kubernetes Benchmark. */
export interface Control {
    /** "1.2.15" */
    number: string;
    /** What it asks for. */
    subject: string;
    /** Without it, somebody has to look. */
    condition?: Condition;
}

const manifest = (component: string) => new RegExp(`/manifests/${component}\\.yaml$`);
const kubeconfig = (name: string) => new RegExp(`^/etc/kubernetes/${name}\\.conf$`);
const administrators = kubeconfig("(super-)?admin");
const network = /^\/etc\/cni\/net\.d\//;
const pki = /^\/etc\/kubernetes\/pki(\/|$)/;
const kubeletUnit = /\/kubelet\.service/;
const kubeletSettings = /^\/var\/lib\/kubelet\/config\.yaml$/;
const clusterCa = /^\/etc\/kubernetes\/pki\/ca\.crt$/;

const strongCipher = /^TLS_(AES|CHACHA20|ECDHE_(ECDSA|RSA)_WITH_(AES_(128|256)_GCM|CHACHA20))_/;
const areStrong = (ciphers: string[]) => ciphers.length > 0 && ciphers.every((cipher) => strongCipher.test(cipher));
const manager = (name: string, accepts = isSet) => argument("kube-controller-manager", name, accepts);
const scheduler = (name: string, accepts = isSet) => argument("kube-scheduler", name, accepts);
const etcd = (name: string, accepts = isSet) => argument("etcd", name, accepts);
const onLoopback = (value?: string) => value === undefined || value === "127.0.0.1";

/** All controls. Source: CIS Kubernetes Benchmark 1.12, as in kube-bench (cfg/cis-1.12) */
export const controls: Control[] = [
    ...["kube-apiserver", "kube-controller-manager", "kube-scheduler", "etcd"].flatMap((component, index) => [
        control(`1.1.${2 * index + 1}`, `mode of the manifest of ${component}`, modeOf(manifest(component), 0o600)),
        control(`1.1.${2 * index + 2}`, `owner of the manifest of ${component}`, ownerOf(manifest(component))),
    ]),
    control("1.1.9", "mode of the settings of the pod network", modeOf(network, 0o600)),
    control("1.1.10", "owner of the settings of the pod network", ownerOf(network)),
    control("1.1.11", "mode of etcd's data", modeOf(/^\/var\/lib\/etcd$/, 0o700)),
    control("1.1.12", "etcd's data belongs to a user etcd", ownerOf(/^\/var\/lib\/etcd$/, "etcd:etcd")),
    control("1.1.13", "mode of the administrators' kubeconfigs", modeOf(administrators, 0o600)),
    control("1.1.14", "owner of the administrators' kubeconfigs", ownerOf(administrators)),
    ...["scheduler", "controller-manager"].flatMap((name, index) => [
        control(`1.1.${2 * index + 15}`, `mode of ${name}.conf`, modeOf(kubeconfig(name), 0o600)),
        control(`1.1.${2 * index + 16}`, `owner of ${name}.conf`, ownerOf(kubeconfig(name))),
    ]),
    control("1.1.19", "owner of the PKI", ownerOf(pki)),
    control("1.1.20", "mode of the PKI's certificates", modeOf(/\/pki\/.*\.crt$/, 0o644)),
    control("1.1.21", "mode of the PKI's keys", modeOf(/\/pki\/.*\.key$/, 0o600)),

    control(
        "1.2.1",
        "API servers answer anonymous requests only for their health",
        ownFile("authentication-config", healthOnlyFile, apiServer("anonymous-auth", is("false")), oidcOnlyFile),
    ),
    control("1.2.2", "no file with tokens", apiServer("token-auth-file", isUnset)),
    control("1.2.3", "no Service takes over an external address", admits("DenyServiceExternalIPs")),
    control(
        "1.2.4",
        "the API server identifies itself to kubelets",
        areSet("kube-apiserver", "kubelet-client-certificate", "kubelet-client-key"),
    ),
    control("1.2.5", "the API server checks kubelets' certificates", apiServer("kubelet-certificate-authority")),
    control("1.2.6", "requests need an authorization", apiServer("authorization-mode", lacks("AlwaysAllow"))),
    control("1.2.7", "nodes reach only their own objects", authorizes("Node")),
    control("1.2.8", "rights are given by RBAC", authorizes("RBAC")),
    control("1.2.9", "the number of events is limited", admits("EventRateLimit")),
    control("1.2.10", "not everything is admitted", apiServer("enable-admission-plugins", lacks("AlwaysAdmit"))),
    control("1.2.11", "images are pulled for each pod (AlwaysPullImages), which then needs the registry"),
    control("1.2.12", "pods have service accounts", apiServer("disable-admission-plugins", lacks("ServiceAccount"))),
    control("1.2.13", "namespaces end cleanly", apiServer("disable-admission-plugins", lacks("NamespaceLifecycle"))),
    control("1.2.14", "nodes change only their own objects", admits("NodeRestriction")),
    control("1.2.15", "no profiles of the API server", apiServer("profiling", is("false"))),
    control("1.2.16", "there is an audit log", apiServer("audit-log-path")),
    control("1.2.17", "it is kept for 30 days", apiServer("audit-log-maxage", atLeast(30))),
    control("1.2.18", "it has 10 files", apiServer("audit-log-maxbackup", atLeast(10))),
    control("1.2.19", "a file has 100 MB", apiServer("audit-log-maxsize", atLeast(100))),
    control("1.2.20", "the time limit of requests suits the cluster (request-timeout)"),
    control("1.2.21", "tokens of deleted accounts end", apiServer("service-account-lookup", isNot("false"))),
    control("1.2.22", "tokens have a key of their own", apiServer("service-account-key-file")),
    control(
        "1.2.23",
        "the API server identifies itself to etcd",
        areSet("kube-apiserver", "etcd-certfile", "etcd-keyfile"),
    ),
    control(
        "1.2.24",
        "the API server has a certificate",
        areSet("kube-apiserver", "tls-cert-file", "tls-private-key-file"),
    ),
    control("1.2.25", "clients can have certificates", apiServer("client-ca-file")),
    control("1.2.26", "the API server checks etcd's certificate", apiServer("etcd-cafile")),
    control("1.2.27", "data in etcd is encrypted", apiServer("encryption-provider-config")),
    control("1.2.28", "the encryption is a strong one", isEncryptedWell),
    control("1.2.29", "API servers use strong ciphers", apiServer("tls-cipher-suites", areStrongIn)),
    control("1.2.30", "tokens of pods expire", apiServer("service-account-extend-token-expiration", is("false"))),

    control("1.3.1", "finished pods are removed", manager("terminated-pod-gc-threshold")),
    control("1.3.2", "no profiles of the controller manager", manager("profiling", is("false"))),
    control("1.3.3", "controllers have service accounts", manager("use-service-account-credentials", is("true"))),
    control("1.3.4", "the controller manager signs tokens", manager("service-account-private-key-file")),
    control("1.3.5", "pods get the cluster's CA", manager("root-ca-file")),
    control(
        "1.3.6",
        "kubelets' certificates rotate",
        manager("feature-gates", lacks("RotateKubeletServerCertificate=false")),
    ),
    control("1.3.7", "the controller manager listens on 127.0.0.1", manager("bind-address", onLoopback)),
    control("1.4.1", "no profiles of the scheduler", scheduler("profiling", is("false"))),
    control("1.4.2", "the scheduler listens on 127.0.0.1", scheduler("bind-address", onLoopback)),

    control("2.1", "etcd has a certificate", areSet("etcd", "cert-file", "key-file")),
    control("2.2", "etcd's clients need a certificate", etcd("client-cert-auth", is("true"))),
    control("2.3", "etcd does not sign its certificate", etcd("auto-tls", isNot("true"))),
    control("2.4", "members have certificates", areSet("etcd", "peer-cert-file", "peer-key-file")),
    control("2.5", "members need a certificate", etcd("peer-client-cert-auth", is("true"))),
    control("2.6", "members do not sign their certificates", etcd("peer-auto-tls", isNot("true"))),
    control("2.7", "etcd has a CA of its own", hasOwnEtcdCa),

    control("3.1.1", "people do not log in with client certificates"),
    control("3.1.2", "people do not log in with tokens of service accounts"),
    control("3.1.3", "people do not log in with bootstrap tokens"),
    control("3.2.1", "there is an audit policy", apiServer("audit-policy-file")),
    control("3.2.2", "the audit policy covers what matters to you"),

    control("4.1.1", "mode of kubelet's unit", modeOf(kubeletUnit, 0o600)),
    control("4.1.2", "owner of kubelet's unit", ownerOf(kubeletUnit)),
    control("4.1.3", "mode of kube-proxy's kubeconfig, which is in a ConfigMap here", () => []),
    control("4.1.4", "owner of kube-proxy's kubeconfig, which is in a ConfigMap here", () => []),
    control("4.1.5", "mode of kubelet.conf", modeOf(kubeconfig("kubelet"), 0o600)),
    control("4.1.6", "owner of kubelet.conf", ownerOf(kubeconfig("kubelet"))),
    control("4.1.7", "mode of the cluster's CA certificate", modeOf(clusterCa, 0o644)),
    control("4.1.8", "owner of the cluster's CA certificate", ownerOf(clusterCa)),
    control("4.1.9", "mode of kubelet's settings", modeOf(kubeletSettings, 0o600)),
    control("4.1.10", "owner of kubelet's settings", ownerOf(kubeletSettings)),
    control(
        "4.2.1",
        "kubelets refuse anonymous requests",
        kubelet("authentication.anonymous.enabled", equals(false), "anonymous-auth"),
    ),
    control(
        "4.2.2",
        "requests to kubelets need an authorization",
        kubelet("authorization.mode", equals("Webhook"), "authorization-mode"),
    ),
    control(
        "4.2.3",
        "kubelets check certificates",
        kubelet("authentication.x509.clientCAFile", Boolean, "client-ca-file"),
    ),
    control(
        "4.2.4",
        "kubelets have no port without a login",
        kubelet("readOnlyPort", (port) => !port, "read-only-port"),
    ),
    control("4.2.5", "idle connections end; 0s stands for 4 hours", () => []),
    control(
        "4.2.6",
        "kubelets set up packet rules",
        kubelet("makeIPTablesUtilChains", (value) => value !== false),
    ),
    control("4.2.7", "nodes have the names of their hosts", argument("kubelet", "hostname-override", isUnset)),
    control(
        "4.2.8",
        "kubelets report enough events",
        kubelet("eventRecordQPS", (rate) => Number(rate ?? 50) >= 0),
    ),
    control("4.2.9", "the cluster signs kubelets' certificates", kubelet("serverTLSBootstrap", equals(true))),
    control("4.2.10", "kubelets renew their certificates", kubelet("rotateCertificates", equals(true))),
    control(
        "4.2.11",
        "kubelets can get a new serving certificate",
        kubelet("featureGates.RotateKubeletServerCertificate", (gate) => gate !== false),
    ),
    control(
        "4.2.12",
        "kubelets use strong ciphers",
        kubelet("tlsCipherSuites", (list) => areStrong([list ?? []].flat() as string[])),
    ),
    control(
        "4.2.13",
        "pods have a limited number of processes",
        kubelet("podPidsLimit", (limit) => Number(limit) > 0),
    ),
    control("4.2.14", "system calls of containers are filtered", kubelet("seccompDefault", equals(true))),
    control("4.3.1", "kube-proxy shows its metrics only on the node", showsMetricsLocally),

    ...policies.map(([number, subject]) => control(number, subject)),
];

function control(number: string, subject: string, condition?: Condition): Control {
    return { number, subject, ...(condition && { condition }) };
}

function admits(plugin: string): Condition {
    return apiServer("enable-admission-plugins", has(plugin));
}

/** A file replaces the argument while nodes are revoked. It has the same modes (components/hostFiles/revocation.ts). */
function authorizes(mode: string): Condition {
    return ownFile("authorization-config", "kubeadm-ha-authorization.yaml", apiServer("authorization-mode", has(mode)));
}

function isEncryptedWell({ components, facts }: Parameters<Condition>[0]): ReturnType<Condition> {
    const strong = ["aescbc", "aesgcm", "kms", "secretbox"].includes(facts.encryption);
    return components["kube-apiserver"] && (strong ? [] : [facts.encryption || "no encryption"]);
}

function areStrongIn(list?: string): boolean {
    return areStrong((list ?? "").split(","));
}

function hasOwnEtcdCa({ components, facts }: Parameters<Condition>[0]): ReturnType<Condition> {
    return components.etcd && (facts["same-ca"] === "yes" ? ["the same CA as the cluster"] : []);
}

function showsMetricsLocally({ facts }: Parameters<Condition>[0]): ReturnType<Condition> {
    const places = (facts["kube-proxy-metrics"] ?? "").split(" ").filter(Boolean);
    return places.filter((place) => !place.startsWith("127.") && !place.startsWith("[::1]"));
}

function equals(wanted: unknown): (value: unknown) => boolean {
    return (value) => value === wanted;
}
