apiVersion: kubeadm.k8s.io/v1beta4
kind: UpgradeConfiguration
apply:
  kubernetesVersion: v1.37.2
  ignorePreflightErrors:
    - NumCPU
    - Mem
  patches:
    directory: /etc/kubeadm-ha/patches
  etcdUpgrade: false
  skipPhases:
    - addon
node:
  ignorePreflightErrors:
    - NumCPU
    - Mem
  patches:
    directory: /etc/kubeadm-ha/patches
  etcdUpgrade: false
  skipPhases:
    - addon
