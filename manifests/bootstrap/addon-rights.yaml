# Lets the operator keep the meta cluster's network and storage. The plugin adds a rule for each of their objects.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {name: endstate-operator-meta-addons}
rules:
- {apiGroups: [apps], resources: [daemonsets, deployments, statefulsets], verbs: [list]}
- {apiGroups: [""], resources: [pods, persistentvolumeclaims], verbs: [list]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: endstate-operator-meta-addons}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: endstate-operator-meta-addons}
subjects: [{kind: ServiceAccount, name: endstate-operator, namespace: endstate-system}]
