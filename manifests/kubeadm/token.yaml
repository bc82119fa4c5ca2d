# In an adopted cluster, the operator renews its own token.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: endstate-operator-token
  namespace: endstate-system
rules:
- apiGroups: [""]
  resources: [serviceaccounts/token]
  resourceNames: [endstate-operator]
  verbs: [create]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: endstate-operator-token
  namespace: endstate-system
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: endstate-operator-token
subjects:
- kind: ServiceAccount
  name: endstate-operator
  namespace: endstate-system
