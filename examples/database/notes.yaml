# An application that stores notes in PostgreSQL, served over HTTPS (docs/serve-an-application.md). It has no login.
apiVersion: v1
kind: ConfigMap
metadata: { name: notes }
data:
  index.cgi: |
    #!/bin/sh
    query='SELECT text FROM notes ORDER BY id' status='200 OK'
    if [ "$REQUEST_METHOD" = POST ]; then
      query="INSERT INTO notes (text) VALUES (:'text') RETURNING text"
      text=$(head -c "${CONTENT_LENGTH:-0}")
    fi
    answer=$(echo "$query" | psql --quiet --tuples-only --no-align --set ON_ERROR_STOP=1 --set "text=$text") || status='503 Service Unavailable'
    printf 'Status: %s\r\nContent-Type: text/plain; charset=utf-8\r\n\r\n%s\n' "$status" "$answer"
---
apiVersion: apps/v1
kind: Deployment
metadata: { name: notes }
spec:
  replicas: 2
  selector: { matchLabels: { app: notes } }
  template:
    metadata: { labels: { app: notes } }
    spec:
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: DoNotSchedule
          nodeTaintsPolicy: Honor
          labelSelector: { matchLabels: { app: notes } }
      terminationGracePeriodSeconds: 10
      securityContext: { runAsNonRoot: true, runAsUser: 65532, seccompProfile: { type: RuntimeDefault } }
      volumes:
        - { name: tools, emptyDir: {} }
        - { name: script, configMap: { name: notes, defaultMode: 365 } } # r-xr-xr-x
      # PostgreSQL's image has psql, but no web server.
      initContainers:
        - name: tools
          image: docker.io/library/busybox:1.37.0-musl
          imagePullPolicy: IfNotPresent
          command: [cp, /bin/busybox, /tools/]
          volumeMounts: [{ name: tools, mountPath: /tools }]
          securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: [ALL] } }
      containers:
        - name: server
          image: ghcr.io/cloudnative-pg/postgresql:18.6-minimal-trixie
          imagePullPolicy: IfNotPresent
          command: [/tools/busybox, httpd, -f, -p, "8080", -h, /www]
          env:
            # The operator keeps this Service on the primary, and makes this Secret.
            - { name: PGHOST, value: postgres-rw }
            - { name: PGUSER, value: app }
            - { name: PGPASSWORD, valueFrom: { secretKeyRef: { name: postgres-app, key: password } } }
            - { name: PGCONNECT_TIMEOUT, value: "5" }
          volumeMounts:
            - { name: tools, mountPath: /tools }
            - { name: script, mountPath: /www/cgi-bin }
          # It does not ask the database: a failover would make all replicas unready at once.
          readinessProbe: { tcpSocket: { port: 8080 }, periodSeconds: 3, timeoutSeconds: 3 }
          lifecycle: { preStop: { sleep: { seconds: 5 } } }
          resources: { requests: { cpu: 10m, memory: 32Mi } }
          securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: [ALL] } }
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: { name: notes }
spec: { minAvailable: 1, selector: { matchLabels: { app: notes } } }
---
apiVersion: v1
kind: Service
metadata: { name: notes }
spec:
  selector: { app: notes }
  ports: [{ name: web, port: 80, targetPort: 8080 }]
---
apiVersion: cert-manager.io/v1
kind: Issuer
metadata: { name: notes }
spec: { selfSigned: {} }
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata: { name: notes }
spec:
  secretName: notes-tls
  commonName: notes.example.com
  dnsNames: [notes.example.com]
  issuerRef: { name: notes }
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: notes
  annotations: { traefik.ingress.kubernetes.io/router.entrypoints: websecure }
spec:
  ingressClassName: traefik
  tls: [{ hosts: [notes.example.com], secretName: notes-tls }]
  rules:
    - host: notes.example.com
      http:
        paths: [{ path: /, pathType: Prefix, backend: { service: { name: notes, port: { name: web } } } }]
