# A web server with two replicas, which answer with their names (docs/serve-an-application.md).
apiVersion: apps/v1
kind: Deployment
metadata: { name: hello }
spec:
  replicas: 2
  selector: { matchLabels: { app: hello } }
  template:
    metadata: { labels: { app: hello } }
    spec:
      # The replicas run on different nodes.
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: DoNotSchedule
          nodeTaintsPolicy: Honor
          labelSelector: { matchLabels: { app: hello } }
      terminationGracePeriodSeconds: 10
      securityContext: { runAsNonRoot: true, runAsUser: 65532, seccompProfile: { type: RuntimeDefault } }
      volumes: [{ name: www, emptyDir: {} }]
      containers:
        - name: server
          image: docker.io/library/busybox:1.37.0
          imagePullPolicy: IfNotPresent
          command: [sh, -c, 'echo "Hello from $HOSTNAME" >/www/index.html && exec busybox httpd -f -p 8080 -h /www']
          volumeMounts: [{ name: www, mountPath: /www }]
          readinessProbe: { httpGet: { port: 8080 }, periodSeconds: 3, timeoutSeconds: 3 }
          # An evicted pod keeps serving until Traefik has dropped it.
          lifecycle: { preStop: { sleep: { seconds: 5 } } }
          resources: { requests: { cpu: 10m, memory: 16Mi } }
          securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: [ALL] } }
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: { name: hello }
spec: { minAvailable: 1, selector: { matchLabels: { app: hello } } }
---
apiVersion: v1
kind: Service
metadata: { name: hello }
spec:
  selector: { app: hello }
  ports: [{ name: web, port: 80, targetPort: 8080 }]
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: { name: hello }
spec:
  ingressClassName: traefik
  rules:
    - http:
        paths: [{ path: /, pathType: Prefix, backend: { service: { name: hello, port: { name: web } } } }]
---
# The way past Traefik. The port answers only on the nodes with a ready replica.
apiVersion: v1
kind: Service
metadata: { name: hello-direct }
spec:
  type: NodePort
  externalTrafficPolicy: Local
  # The same for the load balancer on the node itself, which is not external. Needs Kubernetes 1.34.
  trafficDistribution: PreferSameNode
  selector: { app: hello }
  ports: [{ name: web, port: 80, targetPort: 8080, nodePort: 30081 }]
