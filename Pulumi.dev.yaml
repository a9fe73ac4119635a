# yaml-language-server: $schema=./config/stack.schema.json
# The lab: hosts on this machine (npm run lab). The kubeadm settings are for cgroup v1 and for hosts without a registry.
# The lab's bundle lacks the agent for NetworkPolicies.
config:
  kubeadm-ha:masterCount: "3"
  kubeadm-ha:cluster:
    kubernetesVersion: 1.37.2
    runner: command
    protect: false
    ssh: {privateKeyFile: .state/lab/dev/id_ed25519, knownHosts: .state/lab/dev/known_hosts}
    loadBalancers: [{name: lb, host: 10.77.0.10}]
    masters:
      - {name: m1, host: 10.77.0.11}
      - {name: m2, host: 10.77.0.12}
      - {name: m3, host: 10.77.0.13}
      - {name: m4, host: 10.77.0.14}
      - {name: m5, host: 10.77.0.15}
    workers:
      - {name: w1, host: 10.77.0.21, labels: {example.com/disk: ssd}}
    network: {policies: false}
    packages: {source: bundle, url: "file:///media/kubeadm-ha/1.37.2"}
    containerd:
      plugins: {io.containerd.cri.v1.runtime: {restrict_oom_score_adj: true}}
    kubeadm:
      ignorePreflightErrors: [SystemVerification]
      kubeletConfiguration:
        failCgroupV1: false
        imageGCHighThresholdPercent: 100
        evictionHard: {memory.available: 100Mi, nodefs.available: 1Gi, imagefs.available: 1Gi, nodefs.inodesFree: 1%}
      kubeProxyConfiguration:
        conntrack: {maxPerCore: 0}
