name: kubeadm-ha
description: A highly available kubeadm cluster on your own machines
runtime:
  name: nodejs
  options:
    typescript: false # tsx compiles it
    nodeargs: --require ./package/loadTypeScript.js
plugins:
  providers:
    - name: kubeadm-ha
      path: ./package
