# A highly available cluster in Pulumi YAML. It needs the plugin kubeadm-ha (docs/own-program.md).
name: yaml-cluster
runtime: yaml
resources:
  prod:
    type: kubeadm-ha:Cluster
    properties:
      kubernetesVersion: 1.37.2
      ssh: { user: ops, knownHosts: ./known_hosts }
      loadBalancers: [{ name: lb, host: 192.0.2.10 }]
      masters:
        - { name: m1, host: 192.0.2.11 }
        - { name: m2, host: 192.0.2.12 }
        - { name: m3, host: 192.0.2.13 }
      workers:
        - { name: w1, host: 192.0.2.21 }
outputs:
  kubeconfig: ${prod.kubeconfig}
