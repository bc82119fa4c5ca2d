# The rights of the Jobs that take and open backups. They only read: endstate's objects, and by name what those refer to. A pod with this
# account can read every Secret whose name it knows, as the operator can.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: endstate-backup
  namespace: endstate-system
automountServiceAccountToken: false
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: endstate-backup
rules:
- apiGroups: [endstate.dev]
  resources:
  - addonversions
  - backuptargets
  - changebudgets
  - clusterclasses
  - clusterpackageversions
  - clusters
  - hosts
  - machinepackageversions
  - machines
  - machinesets
  - metricsources
  - releasechannels
  - repairpolicies
  - repairs
  verbs: [get, list]
- apiGroups: [apps]
  resources: [controllerrevisions]
  verbs: [list]
- apiGroups: [""]
  resources: [configmaps, namespaces, secrets]
  verbs: [get]
- apiGroups: [batch]
  resources: [cronjobs]
  verbs: [get]
# A drill looks whether a restore would fit into the volumes of etcd.
- apiGroups: [""]
  resources: [persistentvolumeclaims]
  verbs: [get]
# The rehearsal of this cluster's own upgrade asks which removed APIs are still called.
- nonResourceURLs: [/metrics]
  verbs: [get]
# A backup has the addresses of this cluster, so that a restore can find out whether it still answers.
- apiGroups: [discovery.k8s.io]
  resources: [endpointslices]
  resourceNames: [kubernetes]
  verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: endstate-backup
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: endstate-backup
subjects:
- kind: ServiceAccount
  name: endstate-backup
  namespace: endstate-system
