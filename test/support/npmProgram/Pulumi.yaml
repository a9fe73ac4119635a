name: kubeadm-ha
description: A highly available cluster, with the npm package kubeadm-ha
runtime: nodejs
