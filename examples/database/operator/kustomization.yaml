# CloudNativePG's operator, which must outlive a machine to promote a replica (docs/serve-an-application.md).
resources:
  - https://raw.githubusercontent.com/cloudnative-pg/cloudnative-pg/v1.31.0/releases/cnpg-1.31.0.yaml
patches:
  - patch: |
      apiVersion: apps/v1
      kind: Deployment
      metadata: { name: cnpg-controller-manager, namespace: cnpg-system }
      spec:
        replicas: 2
        template:
          spec:
            topologySpreadConstraints:
              - maxSkew: 1
                topologyKey: kubernetes.io/hostname
                whenUnsatisfiable: DoNotSchedule
                nodeTaintsPolicy: Honor
                labelSelector: { matchLabels: { app.kubernetes.io/name: cloudnative-pg } }
            containers:
              - name: manager
                # It restarts without the registry, and is not throttled during a failover.
                imagePullPolicy: IfNotPresent
                resources: { limits: { cpu: null } }
