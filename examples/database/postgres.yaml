# PostgreSQL with a copy of the data on each of three nodes (docs/serve-an-application.md).
apiVersion: postgresql.cnpg.io/v1
kind: Cluster
metadata:
  name: postgres
  # The operator deletes the claims with this object. So it stays when the add-on is removed.
  annotations: { kubeadm-ha/retain: "true" }
spec:
  instances: 3
  imageName: ghcr.io/cloudnative-pg/postgresql:18.6-minimal-trixie
  imagePullPolicy: IfNotPresent
  affinity: { podAntiAffinityType: required }
  storage: { storageClass: local-path, size: 1Gi }
  resources: { requests: { cpu: 100m, memory: 256Mi } }
  postgresql:
    # A commit waits for one replica, and only a replica that has all commits is promoted.
    synchronous: { method: any, number: 1, dataDurability: required, failoverQuorum: true }
  bootstrap:
    initdb:
      postInitApplicationSQL:
        - CREATE TABLE notes (id bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY, text text NOT NULL)
        - ALTER TABLE notes OWNER TO app
