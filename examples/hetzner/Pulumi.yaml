name: hetzner
description: Servers in Hetzner Cloud and a cluster on them
runtime:
  name: nodejs
  options:
    typescript: true
