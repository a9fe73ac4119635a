import { isDeepStrictEqual } from "node:util";
import { hostsOfStack } from "../check/stackHosts";
import { resolved } from "../components/pulumi/resolved";
import { type Connection, hopsOf } from "../components/ssh/connection";
import type { Elevation } from "../components/ssh/sudo";
import { sshEndpoints } from "../config/ssh/sshEndpoint";
import type { ClusterInState } from "./clusterInState";

/**
 * Adds the configuration's login to each host for which it differs from that of the last `pulumi up`. Address and host key
 * stay those of the state, because the configuration may already have a new machine under the same name.
 * @param settings the configuration with secrets in plain text, by full names: "kubeadm-ha:cluster"
 * @throws ConfigError if the configuration is invalid
 */
export async function addConfiguredLogins(clusters: ClusterInState[], settings: Record<string, string>): Promise<void> {
    if (!("kubeadm-ha:cluster" in settings)) {
        return; // the user's own program has the settings
    }
    const { plan, access } = hostsOfStack(settings);
    const endpoints = sshEndpoints(plan);
    for (const host of clusters.flatMap((one) => [one.masters, one.workers, one.loadBalancers, one.etcdHosts].flat())) {
        const { name } = host;
        const saved = host.connection as Connection;
        if (endpoints.get(name)?.host === saved.host) {
            const connection = { ...((await resolved(access.connection(name))) as Connection), hostKey: saved.hostKey };
            const elevation = (await resolved(access.elevation(name))) as Elevation;
            if (!isDeepStrictEqual([loginsOf(connection), elevation], [loginsOf(saved), host.elevation])) {
                host.configured = { connection, elevation };
            }
        }
    }
}

/** The state of a `remote.Command` also has defaults of its plugin, which make no difference. */
function loginsOf(connection: Connection): unknown[] {
    const fields = ["host", "port", "user", "privateKey", "privateKeyPassword", "agentSocketPath", "openSsh"] as const;
    return hopsOf(connection).map((hop) => fields.map((field) => hop[field]));
}
