name: helm-chart
description: A cluster with a Helm chart in it
runtime:
  name: nodejs
  options:
    typescript: true
