name: two-clusters
description: Two highly available kubeadm clusters in one program
runtime:
  name: nodejs
  options:
    typescript: true
