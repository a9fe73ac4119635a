import { isDeepStrictEqual } from "node:util";
import { resolved } from "../../components/pulumi/resolved";
import { type Connection, loginsOf } from "../../components/ssh/connection";
import type { Elevation } from "../../components/ssh/sudo";
import { sshEndpoints } from "../../config/ssh/sshEndpoint";
import { clusterKey, hostsOfStack } from "./clusterHosts";
import { type ClusterInState, hostsOf } from "./clusterInState";

/**
 * Adds the configuration's login to each host for which it differs from that of the last `pulumi up`. Address and host key
 * stay those of the state, because the configuration may already have a new machine under the same name.
 * @param settings the configuration with secrets in plain text, by full names: "kubeadm-ha:cluster"
 * @throws ConfigError if the configuration is invalid
 */
export async function addConfiguredLogins(clusters: ClusterInState[], settings: Record<string, string>): Promise<void> {
    if (!(clusterKey in settings)) {
        return; // the user's own program has the settings
    }
    const { plan, loginOf } = hostsOfStack(settings, () => clusters);
    const endpoints = sshEndpoints(plan);
    for (const host of clusters.flatMap(hostsOf)) {
        const { name } = host;
        const saved = host.connection as Connection;
        if (endpoints.get(name)?.host === saved.host) {
            const connection = {
                ...((await resolved(loginOf(name)?.connection)) as Connection),
                hostKey: saved.hostKey,
            };
            const elevation = (await resolved(loginOf(name)?.elevation)) as Elevation;
            if (!isDeepStrictEqual([loginsOf(connection), elevation], [loginsOf(saved), host.elevation])) {
                host.configured = { connection, elevation };
            }
        }
    }
}
