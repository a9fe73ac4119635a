/**
 * What a change of a setting does in an existing cluster.
 * - "rolled out": the next `pulumi up` applies it.
 * - "join only": it applies to a new cluster, or to hosts that join later.
 * - "immutable": the preview or a host refuses it.
 */
export type ChangeMark = "rolled out" | "join only" | "immutable";

const nodes = ["masters[]", "workers[]"];
const members = [...nodes, "etcd.hosts[]"];
const loadBalancers = ["loadBalancer", "loadBalancers[]"];
const clusterConfiguration = ["kubeadm.clusterConfiguration"];

/** Paths of the settings by their mark. A mark also applies to the settings below, unless they have their own. */
const marked: Record<ChangeMark, string[]> = {
    "rolled out": [
        "kubernetesVersion",
        "endpoint",
        "clientAccess",
        "ssh",
        ...below([...members, ...loadBalancers], "instance"),
        ...below(loadBalancers, "name", "host", "hostKey", "ssh", "connectTimeoutSeconds", "idleTimeoutHours"),
        ...below(["loadBalancers[]"], "nodeIp", "lost"),
        ...below(["virtualIp"], "interface", "routerId", "failover"),
        ...below(["forward[]"], "port", "nodePort", "proxyProtocol", "pool"),
        ...below(members, "hostKey", "ssh", "lost"),
        ...below(nodes, "pool", "labels", "taints", "drained", "paused", "kubeadm.patches", "kubeadm.nodeRegistration"),
        "pools",
        "kubeadm.nodeRegistration",
        ...below(["etcd"], "version", "extraArgs", "certificates", "endpoints", "caFile", "certificateFile"),
        ...below(["network"], "cni", "policies", "cniValues", "cniEnv", "cniSource", "removeCni"),
        ...below(["addons[]"], "name", "chart", "repository", "version", "namespace", "values", "manifest"),
        ...below(["addons[]"], "valuesFiles", "waitSeconds"),
        "drain",
        "upgrade",
        "maintenance",
        "certificates",
        ...below(["pki"], "generation", "rotate", "administrator", "revoked", "external.sign"),
        ...below(["encryption"], "generation", "rotate"),
        "snapshots",
        "adoption",
        "runner",
        "protect",
        "allowLossOf",
        "retainDataDays",
        "profile",
        "anonymousRequests",
        ...below(["oidc[]"], "issuer", "audiences", "caFile", "usernameClaim", "groupsClaim", "prefix"),
        ...below(["oidc[]"], "requiredClaims", "adminGroups", "scopes"),
        ...below(["users[]"], "name", "role", "namespaces", "until"),
        "audit",
        ...below(["packages"], "source", "containerdVersion", "url", "sha256", "extra"),
        "swap",
        "selinux",
        "firewall",
        "networkManager",
        "proxy",
        "containerd",
        ...below(clusterConfiguration, "apiServer", "controllerManager", "scheduler", "etcd", "featureGates"),
        ...below(clusterConfiguration, "imageRepository", "dns.imageRepository", "dns.imageTag"),
        ...below(clusterConfiguration, "certificateValidityPeriod"),
        ...below(["kubeadm"], "kubeletConfiguration", "kubeProxyConfiguration", "patches", "files"),
        "kubeadm.ignorePreflightErrors",
    ],
    "join only": [
        ...below(members, "reset"),
        ...below(nodes, "providerId", "kubeadm.joinConfiguration"),
        "initMaster",
        "cloudProvider",
        "etcd.initHost",
        ...below(["packages"], "kubernetes", "containerd", "rpm", "containerdPackage"),
        ...below(clusterConfiguration, "dns.disabled", "proxy.disabled", "encryptionAlgorithm"),
        ...below(["kubeadm"], "initConfiguration", "joinConfiguration"),
    ],
    immutable: [
        ...below(loadBalancers, "port"),
        ...below(["virtualIp"], "address", "port"),
        ...below(members, "name", "host", "nodeIp"),
        ...below(nodes, "adopt"),
        "etcd.topology",
        "kubeadm.bindPort",
        ...below(["network"], "podSubnet", "serviceSubnet", "dnsDomain"),
        "pki.external",
        "encryption.resources",
        ...below(clusterConfiguration, "clusterName"),
    ],
};

/** Marks by the path of the setting. */
export const changeMarks: ReadonlyMap<string, ChangeMark> = new Map(
    Object.entries(marked).flatMap(([mark, paths]) => paths.map((path) => [path, mark as ChangeMark])),
);

/**
 * Returns the mark of a setting; undefined for a group whose settings have different marks.
 * @param path as in docs/configuration.md: "masters[].taints"
 */
export function changeMarkOf(path: string): ChangeMark | undefined {
    const end = path.lastIndexOf(".");
    return changeMarks.get(path) ?? (end < 0 ? undefined : changeMarkOf(path.slice(0, end)));
}

function below(parents: string[], ...names: string[]): string[] {
    return parents.flatMap((parent) => names.map((name) => `${parent}.${name}`));
}
