apiVersion: v1
kind: Secret
metadata: { name: bucket }
stringData:
  credentials: |
    [default]
    aws_access_key_id = {{ required "Set the value accessKeyId." .Values.accessKeyId }}
    aws_secret_access_key = {{ required "Set the value secretAccessKey." .Values.secretAccessKey }}
---
# Without this Secret, Velero encrypts volumes with a password that everybody knows.
apiVersion: v1
kind: Secret
metadata: { name: velero-repo-credentials }
stringData:
  repository-password: {{ required "Set the value password." .Values.password | quote }}
