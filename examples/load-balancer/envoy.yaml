# Envoy in front of the API servers of a cluster. Replace the addresses of the masters.
# test/examples/envoy.test.ts has run it with Envoy 1.40.0, in front of stand-ins for the API servers.
# Source: https://www.envoyproxy.io/docs/envoy/latest/api-v3/config/core/v3/health_check.proto
static_resources:
  listeners:
    - name: kube-apiserver
      address: { socket_address: { address: 0.0.0.0, port_value: 6443 } }
      filter_chains:
        - filters:
            - name: envoy.filters.network.tcp_proxy
              typed_config:
                "@type": type.googleapis.com/envoy.extensions.filters.network.tcp_proxy.v3.TcpProxy
                stat_prefix: kube-apiserver
                cluster: masters
                idle_timeout: 86400s
                max_connect_attempts: 3
  clusters:
    - name: masters
      type: STATIC
      connect_timeout: 2s
      lb_policy: LEAST_REQUEST
      # By default, Envoy ignores the health check if more than half of the masters fail it.
      common_lb_config: { healthy_panic_threshold: { value: 0 } }
      load_assignment:
        cluster_name: masters
        endpoints:
          - lb_endpoints:
              - endpoint: { address: { socket_address: { address: 192.0.2.11, port_value: 6443 } } }
              - endpoint: { address: { socket_address: { address: 192.0.2.12, port_value: 6443 } } }
              - endpoint: { address: { socket_address: { address: 192.0.2.13, port_value: 6443 } } }
      # Only the health check uses TLS. The clients' own TLS connections end at the API servers.
      health_checks:
        - timeout: 2s
          interval: 1s
          # By default, Envoy checks only once a minute until it has seen a request.
          no_traffic_interval: 1s
          unhealthy_threshold: 2
          healthy_threshold: 2
          http_health_check: { path: /readyz }
          transport_socket_match_criteria: { health: true }
      transport_socket_matches:
        - name: health
          match: { health: true }
          transport_socket:
            name: envoy.transport_sockets.tls
            typed_config:
              "@type": type.googleapis.com/envoy.extensions.transport_sockets.tls.v3.UpstreamTlsContext
