/**
 * What a change of a setting does in an existing cluster.
 * - "rolled out": the next `pulumi up` applies it.
 * - "join only": it applies to a new cluster, or to hosts that join later.
 * - "immutable": the preview or a host refuses it.
 */
export type ChangeMark = "rolled out" | "join only" | "immutable";

const nodes = ["masters[]", "workers[]"];
const members = [...nodes, "etcd.hosts[]"];
const clusterConfiguration = ["kubeadm.clusterConfiguration"];

/** Paths of the settings that have a mark. A mark also applies to the settings below, unless they have their own. */
const marked: Record<ChangeMark, string[]> = {
    "rolled out": ["pki.external.sign"],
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
        ...below(["loadBalancer", "loadBalancers[]"], "port"),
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
 * Returns the mark of a setting. One that is not marked is rolled out, which a test checks for each.
 * @param path as in docs/configuration.md: "masters[].taints"
 */
export function changeMarkOf(path: string): ChangeMark {
    const end = path.lastIndexOf(".");
    return changeMarks.get(path) ?? (end < 0 ? "rolled out" : changeMarkOf(path.slice(0, end)));
}

function below(parents: string[], ...names: string[]): string[] {
    return parents.flatMap((parent) => names.map((name) => `${parent}.${name}`));
}
