# The rehearsal of an upgrade asks an adopted cluster which removed APIs are still called.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: endstate-api-metrics
rules:
- nonResourceURLs: [/metrics]
  verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: endstate-api-metrics
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: endstate-api-metrics
subjects:
- kind: ServiceAccount
  name: endstate-operator
  namespace: endstate-system
