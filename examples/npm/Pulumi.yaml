# The commands and settings in the documentation have this name as prefix.
name: kubeadm-ha
description: A highly available cluster, with the npm package kubeadm-ha
runtime: nodejs
