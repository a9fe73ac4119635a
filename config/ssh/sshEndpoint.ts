import type { ClusterPlan } from "../clusterPlan";
import type { BastionConfig, EtcdHostConfig, LoadBalancerConfig, NodeConfig } from "../schema/cluster";
import type { SshRoute } from "../validation/sshRoute";

export const configFilePath = "cluster.ssh.configFile";

/** File whose path is in the configuration. */
export interface NamedFile {
    file: string;
    /** Path of the setting, as in the stack file: "cluster.ssh.knownHosts". */
    path: string;
}

/** SSH access to one host. A host's own settings override those for all hosts. */
export interface SshEndpoint {
    /** Path in the stack file: "cluster.masters[2]", "cluster.ssh.bastion". */
    path: string;
    host: string;
    port: number;
    user: string;
    hostKey?: string;
    knownHosts?: NamedFile;
    privateKeyFile?: NamedFile;
    /** Bastion through which the connection goes. */
    bastion?: SshEndpoint;
    /** What `ssh.configFile` says about the host. */
    route?: SshRoute;
}

/** Returns the SSH endpoints of all hosts in a plan, by host name. A load balancer on a master has the master's settings. */
export function sshEndpoints(plan: ClusterPlan): Map<string, SshEndpoint> {
    const pathIn = (list: string, name: string): string => `cluster.${list}[${plan.indexes[name]}]`;
    const pathOfLoadBalancer = ({ name, master }: LoadBalancerConfig) => {
        if (master) {
            return pathIn("masters", master);
        }
        return plan.loadBalancer ? "cluster.loadBalancer" : pathIn("loadBalancers", name);
    };
    const placed: [string, NodeConfig | EtcdHostConfig | LoadBalancerConfig][] = [
        ...plan.masters.map((host): [string, NodeConfig] => [pathIn("masters", host.name), host]),
        ...plan.workers.map((host): [string, NodeConfig] => [pathIn("workers", host.name), host]),
        ...plan.etcdHosts.map((host): [string, EtcdHostConfig] => [pathIn("etcd.hosts", host.name), host]),
        ...plan.loadBalancers.map((host): [string, LoadBalancerConfig] => [pathOfLoadBalancer(host), host]),
    ];
    return new Map(
        placed.map(([path, host]) => {
            const endpoint = endpointOf(path, host, plan.ssh);
            const route = plan.sshRoutes?.[("master" in host && host.master) || host.name];
            return [host.name, route ? along(route, endpoint) : endpoint];
        }),
    );
}

/** Adds what `ssh.configFile` says. The route already has the user, port and bastion that the stack sets itself. */
function along(route: SshRoute, given: Omit<SshEndpoint, "host" | "port" | "user">): SshEndpoint {
    const { host, port, user, jump } = route;
    const ofFile = route.knownHosts === undefined ? undefined : { file: route.knownHosts, path: configFilePath };
    const bastion =
        jump &&
        along(
            jump,
            given.bastion ?? {
                path: `${configFilePath} (ProxyJump ${jump.host}:${jump.port})`,
                knownHosts: given.knownHosts,
                privateKeyFile: jump.identityFiles.length > 0 ? undefined : given.privateKeyFile,
            },
        );
    return { ...given, host, port, user, route, knownHosts: given.knownHosts ?? ofFile, bastion };
}

type HostConfig = Pick<NodeConfig, "host" | "hostKey" | "ssh">;

function endpointOf(path: string, { host, hostKey, ssh: own = {} }: HostConfig, all: ClusterPlan["ssh"]): SshEndpoint {
    const named = (setting: "knownHosts" | "privateKeyFile"): NamedFile | undefined => {
        const [file, at] = own[setting] ? [own[setting], `${path}.ssh`] : [all[setting], "cluster.ssh"];
        return file === undefined ? undefined : { file, path: `${at}.${setting}` };
    };
    const direct = {
        path,
        host,
        hostKey,
        port: own.port ?? all.port,
        user: own.user ?? all.user,
        knownHosts: named("knownHosts"),
        privateKeyFile: named("privateKeyFile"),
    };
    if (own.bastion) {
        return own.bastion === "none" ? direct : through(own.bastion, `${path}.ssh.bastion`, direct);
    }
    return all.bastion ? through(all.bastion, "cluster.ssh.bastion", direct) : direct;
}

/** Adds a bastion to an endpoint. Settings that the bastion does not have are those of the host behind it. */
function through(bastion: BastionConfig, path: string, behind: SshEndpoint): SshEndpoint {
    const { host, port, hostKey, user = behind.user, privateKeyFile } = bastion;
    const own = privateKeyFile && { file: privateKeyFile, path: `${path}.privateKeyFile` };
    return {
        ...behind,
        bastion: {
            ...{ path, host, port, hostKey, user },
            knownHosts: behind.knownHosts,
            privateKeyFile: own || behind.privateKeyFile,
        },
    };
}
