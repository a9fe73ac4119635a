name: typescript-cluster
description: A highly available cluster, in TypeScript
runtime:
  name: nodejs
  options:
    typescript: true
template:
  description: A highly available cluster, in TypeScript. Needs the archive of kubeadm-ha in this folder (docs/own-program.md)
