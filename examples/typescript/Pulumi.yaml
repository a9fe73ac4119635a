name: typescript-cluster
description: A highly available cluster, in TypeScript
runtime:
  name: nodejs
  options:
    typescript: true
