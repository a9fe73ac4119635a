# Traefik on every node that takes pods, behind the NodePorts 30080 and 30443 (docs/serve-an-application.md).
apiVersion: v1
kind: ServiceAccount
metadata: { name: traefik, namespace: traefik }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: { name: traefik }
rules:
  - { apiGroups: [""], resources: [nodes, secrets, services], verbs: [get, list, watch] }
  - { apiGroups: [discovery.k8s.io], resources: [endpointslices], verbs: [list, watch] }
  - { apiGroups: [networking.k8s.io], resources: [ingressclasses, ingresses], verbs: [get, list, watch] }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: { name: traefik }
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: traefik }
subjects: [{ kind: ServiceAccount, name: traefik, namespace: traefik }]
---
apiVersion: networking.k8s.io/v1
kind: IngressClass
metadata: { name: traefik }
spec: { controller: traefik.io/ingress-controller }
---
apiVersion: apps/v1
kind: DaemonSet
metadata: { name: traefik, namespace: traefik }
spec:
  selector: { matchLabels: { app: traefik } }
  template:
    metadata: { labels: { app: traefik } }
    spec:
      serviceAccountName: traefik
      securityContext: { runAsNonRoot: true, runAsUser: 65532, seccompProfile: { type: RuntimeDefault } }
      containers:
        - name: traefik
          image: docker.io/library/traefik:v3.7.1
          imagePullPolicy: IfNotPresent
          args:
            - --providers.kubernetesingress
            - --entrypoints.web.address=:8000
            - --entrypoints.web.transport.lifecycle.requestacceptgracetimeout=5s
            - --entrypoints.websecure.address=:8443
            - --entrypoints.websecure.http.tls=true
            - --entrypoints.websecure.transport.lifecycle.requestacceptgracetimeout=5s
            - --entrypoints.traefik.address=:8080
            - --ping
            - --global.checknewversion=false
          ports: [{ name: web, containerPort: 8000 }, { name: websecure, containerPort: 8443 }]
          readinessProbe:
            httpGet: { path: /ping, port: 8080 }
            # /ping answers before Traefik has read the Ingresses. Until then, requests would get a 404.
            initialDelaySeconds: 10
            periodSeconds: 3
            timeoutSeconds: 3
          resources: { requests: { cpu: 50m, memory: 64Mi } }
          securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: [ALL] } }
---
apiVersion: v1
kind: Service
metadata: { name: traefik, namespace: traefik }
spec:
  type: NodePort
  # A node passes connections only to its own Traefik, so none go to a machine that has failed.
  externalTrafficPolicy: Local
  # The same for the load balancer on the node itself, which is not external. Needs Kubernetes 1.34.
  trafficDistribution: PreferSameNode
  selector: { app: traefik }
  ports:
    - { name: web, port: 80, targetPort: web, nodePort: 30080 }
    - { name: websecure, port: 443, targetPort: websecure, nodePort: 30443 }
