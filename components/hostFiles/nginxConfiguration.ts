import { apiServerPort, hostAndPortOf } from "../../config/schema/formats";
import { nodeAddress } from "../../config/schema/nodeAddress";

/** A server of the upstream group. */
export interface BackEnd {
    name: string;
    /** Address or DNS name, without port. */
    address: string;
    /** Default: kubeadm's. */
    port?: number;
}

export interface NginxSettings {
    /** Port that the load balancer listens on. */
    port: number;
    /** Time after which a backend that does not accept a connection is skipped. */
    connectTimeoutSeconds: number;
    /** Time after which a connection without traffic is closed. */
    idleTimeoutHours: number;
}

/**
 * nginx.conf of the load balancer: plain TCP, so that TLS and client certificates end at the API servers.
 * If a backend accepts no connection, nginx tries the next one. After a reload, open connections continue for up to
 * `idleTimeoutHours`. Source: ngx_stream_proxy_module, ngx_stream_upstream_module.
 */
export function nginxConfiguration(settings: NginxSettings, backEnds: BackEnd[]): string {
    const { port, connectTimeoutSeconds, idleTimeoutHours } = settings;
    const servers = backEnds.map(
        (backEnd) => `        server ${apiServerAddress(backEnd)} max_fails=1 fail_timeout=2s; # ${backEnd.name}`,
    );
    const stream = `    upstream kube-apiserver {
        # kubeadm-ha-health-check.service marks those that are not ready: down.
        zone kube-apiserver 64k;
        least_conn;
${servers.join("\n")}
    }

    server {
        listen ${port} so_keepalive=on;
        listen [::]:${port} so_keepalive=on;
        proxy_pass kube-apiserver;
        proxy_connect_timeout ${connectTimeoutSeconds}s;
        proxy_next_upstream on;
        proxy_timeout ${idleTimeoutHours}h;
        proxy_socket_keepalive on;
    }`;
    return streamConfiguration("Kubernetes API servers", "load-balancer", 2, settings, stream);
}

/**
 * A whole file for nginx, around the content of its block `stream`.
 * @param service its name after "kubeadm-ha-"
 * @param workers not one for each core: a reload leaves them behind, with 7 MiB each, until their connections end
 */
export function streamConfiguration(
    subject: string,
    service: string,
    workers: number,
    { idleTimeoutHours }: NginxSettings,
    stream: string,
): string {
    return `# Written by kubeadm-ha: load balancer of the ${subject}. Changes made here are lost.
include /etc/nginx/modules-enabled/*.conf;
worker_processes ${workers};
worker_rlimit_nofile 65536;
worker_shutdown_timeout ${idleTimeoutHours}h;
pid /run/kubeadm-ha-${service}.pid;
error_log stderr warn;

events {
    worker_connections 16384;
}

stream {
${stream}
}
`;
}

/** The load balancer's backend for a master. */
export function backEndOf(master: { name: string; host: string; nodeIp?: string }, port?: number): BackEnd {
    return { name: master.name, address: nodeAddress(master) ?? master.host, ...(port && { port }) };
}

/** host:port of a master's API server. */
export function apiServerAddress({ address, port = apiServerPort }: BackEnd): string {
    return hostAndPortOf(address, port);
}
