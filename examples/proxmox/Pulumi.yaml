name: proxmox
description: Virtual machines in Proxmox VE and a cluster on them
runtime:
  name: nodejs
  options:
    typescript: true
