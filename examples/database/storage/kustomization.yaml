# local-path-provisioner, with volumes that are safe for data (docs/serve-an-application.md).
resources:
  - https://raw.githubusercontent.com/rancher/local-path-provisioner/v0.0.37/deploy/local-path-storage.yaml
patches:
  - patch: |
      apiVersion: storage.k8s.io/v1
      kind: StorageClass
      metadata:
        name: local-path
        annotations:
          storageclass.kubernetes.io/is-default-class: "true"
          # With the default, hostPath, a pod whose data is gone starts on an empty folder.
          defaultVolumeType: local
      # The files stay when their claim is deleted.
      reclaimPolicy: Retain
  - patch: |
      apiVersion: v1
      kind: ConfigMap
      metadata: { name: local-path-config, namespace: local-path-storage }
      data:
        helperPod.yaml: |
          apiVersion: v1
          kind: Pod
          metadata: { name: helper-pod }
          spec:
            priorityClassName: system-node-critical
            tolerations: [{ key: node.kubernetes.io/disk-pressure, operator: Exists, effect: NoSchedule }]
            containers: [{ name: helper-pod, image: "docker.io/library/busybox:1.37.0", imagePullPolicy: IfNotPresent }]
