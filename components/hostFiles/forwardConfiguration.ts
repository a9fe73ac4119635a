import type { ClusterPlan } from "../../config/clusterPlan";
import { nodesBehind } from "../../config/forwarding";
import type { ForwardConfig } from "../../config/schema/cluster";
import { hostAndPortOf } from "../../config/schema/formats";
import type { DeliveredFile } from "./delivery";
import { backEndOf, type NginxSettings, streamConfiguration } from "./nginxConfiguration";

/**
 * Configuration of the nginx for `forward`; none without that setting. It is a process of its own, so that no port, reload or
 * flood of connections harms the API's. The host chooses among the servers (hosts/lib/load-balancer/forward-routes.sh).
 */
export function forwardFiles(settings: NginxSettings, plan: ClusterPlan): DeliveredFile[] {
    const ports = [...(plan.forward ?? [])]
        .sort((one, other) => one.port - other.port)
        .map((entry) => portConfiguration(entry, settings, plan));
    const content = streamConfiguration("application ports", "load-balancer-forward", 4, settings, ports.join("\n\n"));
    return ports.length > 0 ? [{ path: "/run/kubeadm-ha/forward.conf", mode: "0644", content }] : [];
}

/**
 * With `max_fails`, nginx would refuse connections after each node has failed once, as they all do while a Service still has the
 * pod of a dead node. Without `proxy_half_close`, a client that closes its sending side would get no answer.
 */
function portConfiguration(
    entry: ForwardConfig,
    { connectTimeoutSeconds, idleTimeoutHours }: NginxSettings,
    plan: ClusterPlan,
): string {
    const { port, nodePort, proxyProtocol } = entry;
    const servers = nodesBehind(entry, plan)
        .sort((one, other) => one.name.localeCompare(other.name, "en"))
        .map((node) => {
            const address = hostAndPortOf(backEndOf(node).address, nodePort);
            return `        server ${address} max_fails=0; # ${node.name}${node.drained ? " drained" : ""}\n`;
        });
    return `    upstream port-${port} {
        least_conn;
        server 127.0.0.1:1 down; # nginx refuses a group without a server
${servers.join("")}    }

    server {
        listen ${port} so_keepalive=on;
        listen [::]:${port} so_keepalive=on;
        proxy_pass port-${port};
        proxy_protocol ${proxyProtocol ? "on" : "off"};
        proxy_connect_timeout ${connectTimeoutSeconds}s;
        proxy_next_upstream_timeout ${5 * connectTimeoutSeconds}s;
        proxy_timeout ${idleTimeoutHours}h;
        proxy_socket_keepalive on;
        proxy_half_close on;
    }`;
}
