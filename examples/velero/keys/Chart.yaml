# Velero's two Secrets (docs/addons.md). They are a chart so that the stack file can keep their values encrypted.
apiVersion: v2
name: velero-keys
version: 1.0.0
