import type { ClusterPlan } from "../../config/clusterPlan";
import { forwardedPorts } from "../../config/forwarding";
import { namedAddon, networkAddons } from "../../config/networkAddons";
import { planOfNode } from "../../config/planOfNode";
import { wasAdopted } from "../../config/schema/adoption";
import type {
    EtcdHostConfig,
    ExternalEtcdConfig,
    LoadBalancerConfig,
    NodeConfig,
    PkiConfig,
} from "../../config/schema/cluster";
import { hasBothFamilies } from "../../config/schema/families";
import { bindPortOf, splitHostAndPort } from "../../config/schema/formats";
import { nodeAddress } from "../../config/schema/nodeAddress";
import { poolOf } from "../../config/schema/pool";
import { rollBackFrom } from "../../config/upgradePolicy";
import { renewalSeconds } from "../../config/validation/certificateValidity";
import type { Role } from "../pulumi/steps";
import type { DeliveredFile } from "./delivery";
import { registryCaSettings } from "./registryCas";
import { systemSettings } from "./systemSettings";

/**
 * Path of a host's settings, which the scripts in hosts/ read. A node may be the load balancer, too, so that has a
 * separate file. `prepare` replaces host.conf with the new file after it has checked that the host is the right one.
 */
const path = (role: Role) => `/etc/kubeadm-ha/${role === "load-balancer" ? "load-balancer.conf" : "host.conf.new"}`;

export type { Role };

/**
 * The settings of a host as shell variables: what its scripts need to know about the host and its cluster.
 * @param node the host's configuration; none for a load balancer
 */
export function hostSettings(name: string, role: Role, cluster: ClusterPlan, node?: NodeConfig): DeliveredFile {
    const plan = planOfNode(cluster, node);
    const ignored = (node?.kubeadm.nodeRegistration?.ignorePreflightErrors ?? []) as string[];
    const address = node && nodeAddress(node);
    const newer = node && rollBackFrom(plan);
    const extra = node ? [...(plan.packages.extra ?? []), ...(poolOf(plan, node).packages?.extra ?? [])] : [];
    const balancer = node ? undefined : plan.loadBalancers.find((host) => host.name === name);
    const settings = {
        NODE_NAME: name,
        ROLE: role,
        ENDPOINT: plan.endpoint,
        ...proxySettings(plan),
        ...(role === "worker" ? {} : { ETCD: plan.etcd.topology === "stacked" ? "stacked" : "external" }),
        ...(role === "master" ? { API_SERVER_PORT: String(bindPortOf(plan)) } : {}),
        ...(role === "master" && !plan.pki.external ? { RENEWAL_SECONDS: String(renewalSeconds(plan)) } : {}),
        ...(role === "master" && plan.etcd.topology === "stacked" ? snapshotSettings(plan) : {}),
        ...(role === "master" || node?.reset ? { RETAIN_DATA_DAYS: String(plan.retainDataDays) } : {}),
        ...(role === "load-balancer" ? {} : { RESET: node?.reset ? "yes" : "no", ...nodeSettings(plan, ignored) }),
        ...(role === "load-balancer" && plan.forward?.length
            ? { FORWARDED_PORTS: forwardedPorts(plan).join(" ") }
            : {}),
        ...(balancer ? balancerSettings(balancer, plan) : {}),
        ...(node ? podSettings(plan) : {}),
        ...(extra.length > 0 ? { EXTRA_PACKAGES: extra.join(" ") } : {}),
        ...(newer ? { ROLL_BACK_FROM: newer } : {}),
        ...(address ? { ANNOUNCED_IP: address } : {}),
        ...(node?.nodeIp && hasBothFamilies(node.nodeIp) ? { DUAL_STACK_IPS: node.nodeIp } : {}),
        ...(wasAdopted(plan) ? { ADOPTED: plan.adoption ?? "yes" } : {}),
        ...(role !== "load-balancer" && plan.pki.external ? { EXTERNAL_CA: "yes" } : {}),
        ...(role !== "load-balancer" && isRotated(plan.pki) ? { PKI_GENERATION: String(plan.pki.generation) } : {}),
        ...systemSettings(role, node ?? balancer, plan),
    };
    return file(role, settings);
}

/** The settings of a host of external etcd. */
export function etcdMemberSettings(host: EtcdHostConfig, plan: ClusterPlan): DeliveredFile {
    const { version } = plan.etcd as ExternalEtcdConfig;
    return file("etcd", {
        NODE_NAME: host.name,
        ROLE: "etcd",
        ENDPOINT: plan.endpoint,
        ETCD_ADDRESS: nodeAddress(host) as string,
        RESET: host.reset ? "yes" : "no",
        ...(version ? { ETCD_VERSION: version } : {}),
        ...snapshotSettings(plan),
        RETAIN_DATA_DAYS: String(plan.retainDataDays),
        ...proxySettings(plan),
        ...nodeSettings(plan),
        ...systemSettings("etcd", host, plan),
    });
}

/** Proxy settings. They do not list the hosts' addresses: a new host would change the settings of all others. */
export function proxySettings({ proxy, endpoint, network }: ClusterPlan): Record<string, string> {
    const { podSubnet, serviceSubnet, dnsDomain } = network;
    const ofCluster = ["localhost", "127.0.0.0/8", podSubnet, serviceSubnet, ".svc", `.${dnsDomain}`];
    return proxy
        ? {
              PROXY_HTTP: proxy.http ?? "",
              PROXY_HTTPS: proxy.https ?? "",
              NO_PROXY: [...ofCluster, splitHostAndPort(endpoint).host, ...proxy.noProxy].join(),
          }
        : {};
}

/** For hosts/lib/system/needs.sh. They name no other load balancer: a new one would change the settings of all others. */
function balancerSettings(host: LoadBalancerConfig, { virtualIp }: ClusterPlan): Record<string, string> {
    return {
        LOAD_BALANCER_PORT: String(host.port),
        ...(virtualIp && {
            VIRTUAL_IP: virtualIp.address,
            VIRTUAL_IP_INTERFACE: virtualIp.interface ?? "",
            OWN_ADDRESS: nodeAddress(host) as string,
        }),
    };
}

/** For the check of a new node (hosts/lib/system/needs.sh). */
function podSettings({ network, kubeadm }: ClusterPlan): Record<string, string> {
    const { resolvConf } = kubeadm.kubeletConfiguration;
    const addon = namedAddon(network.cni);
    return {
        ...(addon ? { CNI_FILE: networkAddons[addon].cniFile } : {}),
        SERVICE_SUBNETS: network.serviceSubnet.replaceAll(",", " "),
        ...(resolvConf ? { RESOLV_CONF: String(resolvConf) } : {}),
    };
}

function snapshotSettings({ snapshots }: ClusterPlan): Record<string, string> {
    return { SNAPSHOTS_KEPT: String(snapshots.keep), SNAPSHOT_HOURS: String(snapshots.intervalHours) };
}

function file(role: Role, settings: Record<string, string>): DeliveredFile {
    return { path: path(role), mode: "0644", content: shellSettings(settings) };
}

function isRotated({ generation, rotate }: PkiConfig): boolean {
    return generation > 1 || rotate !== undefined;
}

/** Settings as shell variables, one per line. */
export function shellSettings(settings: Record<string, string>): string {
    return Object.entries(settings)
        .map(([key, value]) => `${key}=${quote(value)}\n`)
        .join("");
}

function nodeSettings(plan: ClusterPlan, ignoredOnHost: string[] = []): Record<string, string> {
    const { kubernetesVersion, packages, kubeadm, upgradesContainerd } = plan;
    const ignored = [...kubeadm.ignorePreflightErrors, ...ignoredOnHost];
    const common = {
        KUBERNETES_VERSION: kubernetesVersion,
        SWAP_ALLOWED: kubeadm.kubeletConfiguration.failSwapOn === false ? "yes" : "no",
        ...(plan.swap === "disable" ? { SWAP: "disable" } : {}),
        ...(kubeadm.kubeletConfiguration.failCgroupV1 === false ? { CGROUP_V1_ALLOWED: "yes" } : {}),
        // Names of kubeadm's checks, in lower case as in kubeadm.
        ...(ignored.length > 0 ? { IGNORED_CHECKS: ignored.join(" ").toLowerCase() } : {}),
        PACKAGES: packages.source,
        CONTAINERD_UPGRADE: upgradesContainerd ? "yes" : "no",
        // Empty: kubeadm's default, registry.k8s.io.
        IMAGE_REPOSITORY: kubeadm.clusterConfiguration.imageRepository ?? "",
        ...registryCaSettings(plan),
    };
    if (packages.source === "bundle") {
        return { ...common, BUNDLE_URL: packages.url, BUNDLE_SHA256: packages.sha256 ?? "" };
    }
    const minor = kubernetesVersion.split(".").slice(0, 2).join(".");
    const kubernetes = packages.kubernetes ?? {
        url: `https://pkgs.k8s.io/core:/stable:/v${minor}/deb`,
        suite: "/",
        components: [],
        keyUrl: `https://pkgs.k8s.io/core:/stable:/v${minor}/deb/Release.key`,
    };
    const { containerd, containerdPackage, containerdVersion = "", rpm = {} } = packages;
    return {
        ...common,
        KUBERNETES_REPOSITORY: [kubernetes.url, kubernetes.suite, ...kubernetes.components].join(" "),
        KUBERNETES_KEY_URL: kubernetes.keyUrl,
        // Empty: Docker's repository for the distribution, which only the host knows.
        CONTAINERD_REPOSITORY: containerd ? [containerd.url, containerd.suite, ...containerd.components].join(" ") : "",
        CONTAINERD_KEY_URL: containerd?.keyUrl ?? "",
        CONTAINERD_PACKAGE: containerdPackage,
        // Empty: any version.
        CONTAINERD_VERSION: containerdVersion,
        // Without them, a host with dnf uses the official repositories.
        ...(rpm.kubernetes && {
            KUBERNETES_RPM_URL: rpm.kubernetes.url,
            KUBERNETES_RPM_KEY_URL: rpm.kubernetes.keyUrl,
        }),
        ...(rpm.containerd && {
            CONTAINERD_RPM_URL: rpm.containerd.url,
            CONTAINERD_RPM_KEY_URL: rpm.containerd.keyUrl,
        }),
    };
}

function quote(value: string): string {
    return `'${value.replaceAll("'", "'\\''")}'`;
}
