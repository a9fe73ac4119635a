# A cloud controller on every master (docs/addons.md). Take the image, --cloud-provider and the credentials from your cloud's guide.
apiVersion: v1
kind: ServiceAccount
metadata: { name: cloud-controller-manager, namespace: kube-system }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: { name: cloud-controller-manager }
rules:
  - { apiGroups: [""], resources: [nodes], verbs: [get, list, watch, update, patch, delete] }
  - { apiGroups: [""], resources: [services], verbs: [get, list, watch, update, patch] }
  - { apiGroups: [""], resources: [nodes/status, services/status], verbs: [update, patch] }
  - { apiGroups: ["", events.k8s.io], resources: [events], verbs: [create, update, patch] }
  - { apiGroups: [coordination.k8s.io], resources: [leases], verbs: [create] }
  - { apiGroups: [coordination.k8s.io], resources: [leases], resourceNames: [cloud-controller-manager], verbs: [get, update] }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: { name: cloud-controller-manager }
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: cloud-controller-manager }
subjects: [{ kind: ServiceAccount, name: cloud-controller-manager, namespace: kube-system }]
---
apiVersion: apps/v1
kind: DaemonSet
metadata: { name: cloud-controller-manager, namespace: kube-system }
spec:
  selector: { matchLabels: { app: cloud-controller-manager } }
  template:
    metadata: { labels: { app: cloud-controller-manager } }
    spec:
      serviceAccountName: cloud-controller-manager
      priorityClassName: system-cluster-critical
      nodeSelector: { node-role.kubernetes.io/control-plane: "" }
      # It runs before the nodes are initialized, and so before CoreDNS.
      hostNetwork: true
      tolerations:
        - { key: node.cloudprovider.kubernetes.io/uninitialized, operator: Exists }
        - { key: node.kubernetes.io/not-ready, operator: Exists }
        - { key: node-role.kubernetes.io/control-plane, operator: Exists }
      securityContext: { runAsNonRoot: true, runAsUser: 65532, seccompProfile: { type: RuntimeDefault } }
      containers:
        - name: manager
          image: registry.example.com/cloud-controller-manager:v1.0.0
          imagePullPolicy: IfNotPresent
          args: [--cloud-provider=example, --configure-cloud-routes=false, --secure-port=0]
          resources: { requests: { cpu: 50m, memory: 64Mi } }
          securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: [ALL] } }
