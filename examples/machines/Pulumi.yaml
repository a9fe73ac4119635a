name: machines
description: Machines and a cluster on them
runtime:
  name: nodejs
  options:
    typescript: true
