# What cluster-autoscaler's Cluster API provider needs of endstate's objects (docs/gitops.md). Bind it in the namespace of the Cluster.
# It marks the Machine to delete by an update of the whole object, so these rights also allow it to change what a Machine runs.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: endstate-autoscaler
rules:
- apiGroups: [endstate.dev]
  resources: [machinesets]
  verbs: [get, list, watch]
- apiGroups: [endstate.dev]
  resources: [machinesets/scale]
  verbs: [get, patch, update]
- apiGroups: [endstate.dev]
  resources: [machines]
  verbs: [get, list, watch, update]
