# Where Velero stores backups, and what it backs up each night (docs/addons.md).
apiVersion: velero.io/v1
kind: BackupStorageLocation
metadata: { name: default, namespace: velero }
spec:
  default: true
  accessMode: ReadWrite
  provider: aws
  objectStorage: { bucket: backups }
  config: { s3Url: "https://s3.example.com", region: us-east-1, s3ForcePathStyle: "true" }
  credential: { name: bucket, key: credentials }
---
apiVersion: velero.io/v1
kind: Schedule
metadata: { name: nightly, namespace: velero }
spec:
  schedule: 0 3 * * *
  template:
    includedNamespaces: [shop]
    defaultVolumesToFsBackup: true
    ttl: 720h0m0s
