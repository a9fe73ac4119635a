import { profileWarnings } from "./defaults/cisProfile";
import { withNodeRestriction } from "./defaults/nodeRestriction";
import { forwardWarnings } from "./forwarding";
import { withPool } from "./pools";
import { keepsOwnSettings } from "./schema/adoption";
import type {
    ClusterConfig,
    CompleteClusterConfig,
    EtcdHostConfig,
    LoadBalancerConfig,
    NodeConfig,
} from "./schema/cluster";
import type { EncryptionConfig } from "./schema/encryption";
import type { TextOrFile } from "./schema/textOrFile";
import { auditWarnings } from "./validation/audit";
import { validityWarnings } from "./validation/certificateValidity";
import { ConfigError } from "./validation/configError";
import { masterWarnings } from "./validation/counts";
import { dateWarnings } from "./validation/dates";
import { encryptionWarnings } from "./validation/encryption";
import { endpointOf, endpointWarnings } from "./validation/endpoint";
import { etcdWarnings } from "./validation/etcd";
import { firewallWarnings } from "./validation/firewall";
import { versionWarnings } from "./validation/kubernetesVersion";
import { networkWarnings } from "./validation/networks";
import { placedLoadBalancers } from "./validation/nodePaths";
import { oidcWarnings } from "./validation/oidc";
import { packageWarnings } from "./validation/packages";
import { secretWarnings } from "./validation/publicSettings";
import { unknownFields } from "./validation/rejectedAtJoin";
import { revokedWarnings } from "./validation/revoked";
import { masked } from "./validation/secrets";
import type { SshRoutes } from "./validation/sshConfig";
import { taintWarnings } from "./validation/taints";
import { check, type Origin } from "./validation/validate";

/** Configuration with all defaults and only the hosts in use. The components are built from it. */
export interface ClusterPlan extends Omit<CompleteClusterConfig, "containerd" | "encryption"> {
    /** Encryption of data in etcd. Default: none. */
    encryption?: EncryptionConfig;
    /** Settings of containerd, as in its config.toml. */
    containerd: Record<string, unknown>;
    /** Whether containerd 1.x on a host is upgraded. */
    upgradesContainerd: boolean;
    /** CAs by the host and port of their registry. */
    registryCas: Record<string, TextOrFile>;
    /** Hosts on which nginx is set up, also if the configuration has a single one. */
    loadBalancers: LoadBalancerConfig[];
    /** Load balancers that are marked lost. */
    lostLoadBalancers: LoadBalancerConfig[];
    /** host:port that every client of the API server uses. */
    endpoint: string;
    /** Whether the cluster is adopted, and keeps its own settings. False with `adoption: managed`. */
    adopted: boolean;
    /** Masters that are listed but not in use (beyond `masterCount`). */
    unusedMasters: NodeConfig[];
    /** Hosts of external etcd members; empty with any other topology. */
    etcdHosts: EtcdHostConfig[];
    /** Hosts that are marked lost or revoked; the other lists do not contain them. */
    lost: LostHostPlan[];
    /** Index of each host in its list in the configuration, which has the lost ones, too. By name. */
    indexes: Record<string, number>;
    /** What `ssh.configFile` says about each host, if it is set. */
    sshRoutes?: SshRoutes;
    /** Messages for the user about settings that are valid but may be unintended. */
    warnings: string[];
}

/** Host that will not come back. */
export interface LostHostPlan {
    name: string;
    role: "master" | "worker" | "etcd";
    /** As in the configuration. */
    host: string;
    nodeIp?: string;
    /** Whether the host is revoked: it may still run, under control of an attacker. */
    revoked: boolean;
}

/**
 * Validates a configuration, and derives the endpoint and the masters in use from it.
 * @param input the stack's `cluster`
 * @param count number of masters in use, from the start of the list; default all
 * @param name name of the cluster, for error messages
 * @throws ConfigError with all mistakes at once
 */
export function planCluster(input: ClusterConfig, count?: number, name?: string, origin?: Origin): ClusterPlan {
    const checked = check(input, count, origin);
    if ("mistakes" in checked) {
        throw new ConfigError(checked.mistakes, name);
    }
    const { config, sshRoutes } = checked;
    const inUse = config.masters.slice(0, count);
    const { revoked } = config.pki;
    const masters = inUse
        .filter(({ lost }) => !lost)
        .map((master) => ({ ...master, adopt: master.adopt && !config.adoption }));
    const workers = config.workers
        .filter(({ name, lost }) => !lost && !revoked.includes(name))
        .map((worker) => withPool(config, worker));
    const { upgrade: upgradesContainerd, registryCas = {}, ...containerd } = config.containerd;
    const members = config.etcd.topology === "external" ? config.etcd.hosts : [];
    const loadBalancers = placedLoadBalancers({ ...config, masters: inUse }).map(({ balancer }) => balancer);
    const restricted = withNodeRestriction(config);
    return {
        ...config,
        kubeadm: restricted.kubeadm,
        ...(sshRoutes && { sshRoutes }),
        encryption: config.encryption || undefined,
        loadBalancers: loadBalancers.filter(({ lost }) => !lost),
        lostLoadBalancers: loadBalancers.filter(({ lost }) => lost),
        containerd,
        upgradesContainerd,
        registryCas,
        masters,
        unusedMasters: count === undefined ? [] : config.masters.slice(count),
        adopted: keepsOwnSettings({ ...config, masters }),
        workers,
        etcdHosts: members.filter(({ lost }) => !lost),
        lost: [
            ...lostAmong(inUse, "master"),
            ...lostAmong(config.workers, "worker", revoked),
            ...lostAmong(members, "etcd"),
        ],
        indexes: Object.fromEntries(
            [loadBalancers, members, config.workers, inUse].flatMap((hosts) =>
                hosts.map(({ name }, index) => [name, index]),
            ),
        ),
        endpoint: endpointOf(config) as string,
        warnings: [
            ...masterWarnings(masters.length, config.etcd),
            ...taintWarnings({ ...config, masters, workers }),
            ...etcdWarnings(config),
            ...endpointWarnings(config),
            ...forwardWarnings({ ...config, masters, workers }),
            ...networkWarnings(config),
            ...versionWarnings(config),
            ...packageWarnings(config),
            ...firewallWarnings(config),
            ...validityWarnings(config),
            ...revokedWarnings(config),
            ...encryptionWarnings(config),
            ...auditWarnings(config),
            ...oidcWarnings(config),
            ...profileWarnings(config),
            ...unknownFields(config.kubeadm).map(({ path, words }) => `${path} ${words}`),
            ...restricted.warnings,
            ...dateWarnings({ ...config, users: undefined }),
            ...secretWarnings(),
        ].map(masked),
    };
}

/** The names of the cluster's hosts, including lost ones. Any other host leaves. */
export function listedNames(plan: ClusterPlan): Set<string> {
    const { masters, workers, etcdHosts, loadBalancers, lost, lostLoadBalancers } = plan;
    return new Set(
        [masters, workers, etcdHosts, loadBalancers, lost, lostLoadBalancers].flat().map(({ name }) => name),
    );
}

function lostAmong(
    hosts: (NodeConfig | EtcdHostConfig)[],
    role: LostHostPlan["role"],
    revoked: string[] = [],
): LostHostPlan[] {
    return hosts
        .map(({ name, lost, host, nodeIp }) => ({ name, role, host, nodeIp, lost, revoked: revoked.includes(name) }))
        .filter((host) => host.lost || host.revoked)
        .map(({ lost: _, ...host }) => host);
}
