import type { ClusterPlan } from "../../config/clusterPlan";
import { merge, type Tree } from "../../config/defaults/merge";
import { writeYaml } from "../../config/files/writeYaml";
import type { NodeConfig } from "../../config/schema/cluster";
import { kubeletFields, kubeProxyFields } from "../../config/schema/componentFields";
import { isCandidate, minorOf } from "../../config/schema/kubernetesVersions";
import { nodeAddress, nodeAddresses } from "../../config/schema/nodeAddress";
import { withBooleanWords } from "../../config/validation/booleanWords";
import { encryptionArguments } from "./encryptionConfiguration";
import { etcdEndpoints } from "./etcdEndpoints";
import { patchesFolder, patchFiles } from "./patches";

/**
 * kubeadm's configuration files, API version v1beta4. The cluster's settings override the defaults of this program, and
 * a host's settings override those of the cluster. Source:
 * https://kubernetes.io/docs/reference/config-api/kubeadm-config.v1beta4/
 */

export const criSocket = "unix:///run/containerd/containerd.sock";

/** Path of the kubeconfig with which a host joins the cluster. It is in memory, and removed after the join. */
export const discoveryKubeconfigPath = "/run/kubeadm-ha/discovery.conf";

/** Path on masters of the signing CA's certificate, while a second CA is trusted, too. */
export const signingCaFile = "/etc/kubernetes/pki/signing-ca.crt";

export const kubeadmApi = "kubeadm.k8s.io/v1beta4";

/**
 * Shutdown of an API server. It reports at once that it is not ready, but serves for 7 s more, until load balancers
 * forward to other masters (hosts/health-check needs 2 s, or 6 s while another master hangs). Then it closes open
 * watches. Otherwise it would wait for them until kubelet kills it, after 30 s.
 */
export const apiServer = {
    extraArgs: [
        { name: "shutdown-delay-duration", value: "7s" },
        { name: "shutdown-watch-termination-grace-period", value: "5s" },
    ],
};

/** During a rotation ca.crt contains two certificates, and kube-controller-manager signs with one only. */
const signingBesideTrusted = { extraArgs: [{ name: "cluster-signing-cert-file", value: signingCaFile }] };

/**
 * Placeholder for the members of an etcd that this program manages on dedicated hosts. A separate step (etcd-endpoints)
 * updates the members, so the host inserts those that its API server uses.
 */
const presentMembers = "https://present-members.invalid:2379";

/** kubeadm's file with the settings for an existing master. */
export function masterSettings(plan: ClusterPlan, host: NodeConfig): string {
    return initConfiguration(plan, host, plan.etcd.topology === "external" ? [presentMembers] : undefined);
}

/** The file for `kubeadm init`: settings of the whole cluster, and the registration of the host that initializes it. */
export function initConfiguration(
    plan: ClusterPlan,
    host: NodeConfig,
    etcdMembers: string[] | undefined = etcdEndpoints(plan),
): string {
    const own = {
        apiVersion: kubeadmApi,
        kind: "InitConfiguration",
        nodeRegistration: nodeRegistration(plan, host),
        ...apiEndpoint(plan, host),
        ...patches(plan, host, "master"),
    };
    return documents([
        merge(own, plan.kubeadm.initConfiguration),
        clusterConfiguration(plan, etcdMembers),
        kubeletConfiguration(plan),
        kubeProxyConfiguration(plan),
    ]);
}

/** The settings of a cluster with etcd on its masters. */
export function clusterDocuments(plan: ClusterPlan): { cluster: Tree; kubelet: Tree; kubeProxy: Tree } {
    return {
        cluster: clusterConfiguration(plan),
        kubelet: kubeletConfiguration(plan),
        kubeProxy: kubeProxyConfiguration(plan),
    };
}

/** The file for `kubeadm join` on a master. */
export function masterJoinConfiguration(plan: ClusterPlan, host: NodeConfig): string {
    return documents([{ ...joinConfiguration(plan, host, "master"), controlPlane: apiEndpoint(plan, host) }]);
}

/** The file for `kubeadm join` on a worker. */
export function workerJoinConfiguration(plan: ClusterPlan, host: NodeConfig): string {
    return documents([joinConfiguration(plan, host, "worker")]);
}

/**
 * The file for `kubeadm upgrade`, on the first master and on all other nodes. etcd is upgraded separately
 * (hosts/lib/control-plane/upgrade.sh).
 */
export function upgradeConfiguration(plan: ClusterPlan, host: NodeConfig, role: "master" | "worker"): string {
    const ignored = plan.kubeadm.ignorePreflightErrors;
    // kubeadm would roll kube-proxy out although it crashes, and to paused workers. hosts/steps/follow-addons.sh does neither.
    // The phase came with 1.32. Source: https://kubernetes.io/docs/reference/setup-tools/kubeadm/kubeadm-upgrade-phase/
    const leavesAddons = !plan.adopted && minorOf(plan.kubernetesVersion) >= 32;
    const own = {
        ...(ignored.length > 0 ? { ignorePreflightErrors: ignored } : {}),
        ...patches(plan, host, role),
        ...(role === "master" ? { etcdUpgrade: false } : {}),
        ...(role === "master" && leavesAddons ? { skipPhases: ["addon"] } : {}),
    };
    const candidate = isCandidate(plan.kubernetesVersion) ? { allowRCUpgrades: true } : {};
    const apply = { kubernetesVersion: `v${plan.kubernetesVersion}`, ...candidate, ...own };
    return documents([{ apiVersion: kubeadmApi, kind: "UpgradeConfiguration", apply, node: own }]);
}

/** The part of the cluster's configuration that affects kubeadm's add-ons, CoreDNS and kube-proxy. */
export function addonSettings(plan: ClusterPlan): string {
    const { apiServer: _, controllerManager, scheduler, etcd, ...settings } = clusterConfiguration(plan);
    return documents([settings, kubeProxyConfiguration(plan)]);
}

/** The part of the cluster's configuration that affects a worker. The worker reads it from the cluster. */
export function kubeletSettings(plan: ClusterPlan): string {
    return documents([kubeletConfiguration(plan)]);
}

function joinConfiguration(plan: ClusterPlan, host: NodeConfig, role: "master" | "worker"): Tree {
    const own = {
        apiVersion: kubeadmApi,
        kind: "JoinConfiguration",
        discovery: { file: { kubeConfigPath: discoveryKubeconfigPath } },
        nodeRegistration: nodeRegistration(plan, host),
        ...patches(plan, host, role),
    };
    return merge(merge(own, plan.kubeadm.joinConfiguration), host.kubeadm.joinConfiguration);
}

function clusterConfiguration(plan: ClusterPlan, etcdMembers?: string[]): Tree {
    const own = {
        apiVersion: kubeadmApi,
        kind: "ClusterConfiguration",
        kubernetesVersion: `v${plan.kubernetesVersion}`,
        controlPlaneEndpoint: plan.endpoint,
        networking: {
            podSubnet: plan.network.podSubnet,
            serviceSubnet: plan.network.serviceSubnet,
            dnsDomain: plan.network.dnsDomain,
        },
        apiServer: plan.encryption ? merge(apiServer, { extraArgs: encryptionArguments }) : apiServer,
        ...(plan.pki.rotate ? { controllerManager: signingBesideTrusted } : {}),
        ...externalEtcd(etcdMembers),
    };
    return merge(own, plan.kubeadm.clusterConfiguration);
}

/** kubeadm's settings for an etcd that does not run on the masters. The paths are the same with any topology. */
function externalEtcd(endpoints?: string[]): Tree {
    const pki = "/etc/kubernetes/pki";
    return endpoints
        ? {
              etcd: {
                  external: {
                      endpoints,
                      caFile: `${pki}/etcd/ca.crt`,
                      certFile: `${pki}/apiserver-etcd-client.crt`,
                      keyFile: `${pki}/apiserver-etcd-client.key`,
                  },
              },
          }
        : {};
}

function kubeletConfiguration(plan: ClusterPlan): Tree {
    const own = {
        apiVersion: "kubelet.config.k8s.io/v1beta1",
        kind: "KubeletConfiguration",
        cgroupDriver: "systemd",
    };
    return withBooleanWords(merge(own, plan.kubeadm.kubeletConfiguration), kubeletFields);
}

function kubeProxyConfiguration(plan: ClusterPlan): Tree {
    const own = { apiVersion: "kubeproxy.config.k8s.io/v1alpha1", kind: "KubeProxyConfiguration" };
    return withBooleanWords(merge(own, plan.kubeadm.kubeProxyConfiguration), kubeProxyFields);
}

function nodeRegistration(plan: ClusterPlan, host: NodeConfig): Tree {
    const addresses = nodeAddresses(host).join();
    const ignored = plan.kubeadm.ignorePreflightErrors;
    const kubeletExtraArgs = [
        ...(addresses ? [{ name: "node-ip", value: addresses }] : []),
        ...(host.providerId ? [{ name: "provider-id", value: host.providerId }] : []),
        ...(plan.cloudProvider ? [{ name: "cloud-provider", value: plan.cloudProvider }] : []),
    ];
    const own = {
        name: host.name,
        criSocket,
        ...(kubeletExtraArgs.length > 0 ? { kubeletExtraArgs } : {}),
        ...(host.taints ? { taints: host.taints } : {}),
        ...(ignored.length > 0 ? { ignorePreflightErrors: ignored } : {}),
    };
    const registration = merge(merge(own, plan.kubeadm.nodeRegistration), host.kubeadm.nodeRegistration);
    return plan.pki.external ? ignoringGivenFile(registration) : registration;
}

/** With an external CA a node already has its kubelet.conf, which kubeadm's preflight checks would refuse. */
function ignoringGivenFile(registration: Tree): Tree {
    const others = (registration.ignorePreflightErrors ?? []) as string[];
    return { ...registration, ignorePreflightErrors: [...others, "FileAvailable--etc-kubernetes-kubelet.conf"] };
}

function apiEndpoint({ kubeadm: { bindPort } }: ClusterPlan, host: NodeConfig): Tree {
    const advertiseAddress = nodeAddress(host);
    return advertiseAddress || bindPort ? { localAPIEndpoint: { advertiseAddress, bindPort } } : {};
}

function patches(plan: ClusterPlan, host: NodeConfig, role: "master" | "worker"): Tree {
    return patchFiles(plan, host, role).length > 0 ? { patches: { directory: patchesFolder } } : {};
}

function documents(trees: Tree[]): string {
    return trees.map((tree) => writeYaml(tree, { lineWidth: 0, aliasDuplicateObjects: false })).join("---\n");
}
